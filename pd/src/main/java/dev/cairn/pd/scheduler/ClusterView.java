package dev.cairn.pd.scheduler;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.pd.checker.StoreBoard;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.cluster.Regions.Tally;
import dev.cairn.pd.cluster.Store;
import dev.cairn.pd.config.ScheduleConfig;
import dev.cairn.pd.hot.Rates;
import dev.cairn.pd.operator.Operator;
import java.util.Map;
import java.util.NavigableSet;
import org.jspecify.annotations.Nullable;

/// What schedulers see of the cluster. Operators that were started count at once.
public interface ClusterView extends StoreBoard {
  /// The same as if there were only the Regions in that range, which are spread more evenly. What
  /// is held is seen as it is now, what is under way at any moment.
  ClusterView within(KeyRange range);

  /// Whether another operator of that kind may start.
  boolean hasRoom(Operator.Kind kind);

  /// What the store holds now.
  Tally held(long store);

  /// What the operators under way will have changed about that once they end.
  Tally pledged(long store);

  /// How many Regions there are.
  int regionCount();

  /// The Region with that id, or null.
  @Nullable RegionInfo region(long id);

  /// Ids of the Regions that the store leads.
  NavigableSet<Long> led(long store);

  /// Ids of the Regions of which the store has a voter that does not lead.
  NavigableSet<Long> following(long store);

  /// Whether the Region is led, has all its replicas, all of them well, nothing is done to it, and
  /// its labels let it be balanced.
  boolean isFree(RegionInfo region);

  /// Whether the Region's labels let it be balanced.
  boolean maySchedule(RegionInfo region);

  /// Whether an operator works on that Region.
  boolean isBusy(long region);

  /// Whether the Region's operator would give way to the eviction of a slow store.
  boolean isPreemptible(long region);

  /// Whether the store may lead more Regions than it does.
  boolean takesLeaders(Store store);

  /// Whether the store's leaderships are taken away: it shall be stopped, or is slow.
  boolean isEvicted(Store store);

  /// Whether the store's labels say that it shall lead nothing.
  boolean rejectsLeaders(Store store);

  /// Whether the store may lead fewer.
  boolean givesLeaders(Store store);

  /// Whether the store may get another replica to balance others.
  boolean takesReplicas(Store store);

  /// How many leaders the store shall have in relation to others: twice the weight, twice as many.
  double leaderWeight(Store store);

  /// The same of replicas.
  double regionWeight(Store store);

  /// The Regions that are used much, with how much.
  Map<Long, Rates> hot();

  /// How uneven stores may stay, see [ScheduleConfig].
  double tolerantSizeRatio();

  /// What people have decided.
  ScheduleConfig config();

  /// An id for a new peer.
  long newId();
}
