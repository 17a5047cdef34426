package dev.cairn.pd.driver;

import dev.cairn.pd.operator.Order;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;

/// A job that scatters Regions as one group. It is done once every Region is in place or has a
/// scatter operator.
///
/// Not thread-safe.
public final class ScatterWish implements Wish {
  private final Driver driver;
  private final String group;
  private final LinkedHashSet<Long> left;
  private final int all;
  private boolean tried;

  /// Creates a job for `regions`, which may contain duplicates.
  public ScatterWish(Driver driver, Collection<Long> regions, String group) {
    this.driver = driver;
    this.group = group;
    this.left = new LinkedHashSet<>(regions);
    this.all = left.size();
  }

  @Override
  public List<Order> pursue() {
    var orders = new ArrayList<Order>();
    if (!tried) {
      tried = true;
      left.removeIf(region -> begins(region, orders));
    }
    return orders;
  }

  private boolean begins(long region, List<Order> orders) {
    if (!(driver.scatter(region, group) instanceof WishOutcome.Taken(var order))) {
      return false;
    }
    if (order != null) {
      orders.add(order);
    }
    return true;
  }

  @Override
  public boolean isDone() {
    return left.isEmpty();
  }

  @Override
  public boolean isUnderWay() {
    return false;
  }

  @Override
  public void newRound() {
    tried = false;
  }

  @Override
  public int percentage() {
    return all == 0 ? 0 : 100 - left.size() * 100 / all;
  }

  /// The Regions that have not been scattered so far.
  public List<Long> failed() {
    return List.copyOf(left);
  }
}
