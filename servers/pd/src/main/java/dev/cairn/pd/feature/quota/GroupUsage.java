package dev.cairn.pd.feature.quota;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.cairn.pd.service.etcd.BlockingEtcd;
import dev.cairn.pd.service.etcd.EtcdCallback;
import dev.cairn.pd.service.etcd.EtcdError;
import dev.cairn.pd.service.etcd.EtcdStore;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import kvproto.etcdserverpb.DeleteRangeRequest;
import kvproto.etcdserverpb.PutRequest;
import kvproto.etcdserverpb.RangeResponse;
import kvproto.resource_manager.Consumption;

/// What each resource group has consumed, as its clients report it. The totals are saved in etcd at
/// intervals, so a new PD leader may lack the last reports. Thread-safe.
final class GroupUsage {
  /// Followed by the group's [key][ResourceGroups#key]. The value is a `Consumption`.
  private static final String DIRECTORY = "/cairn/usage/";

  private final EtcdStore etcd;
  private final Map<String, Consumption> totals = new TreeMap<>();
  private final Set<String> unsaved = new HashSet<>();
  private boolean isLoaded;

  private GroupUsage(EtcdStore etcd) {
    this.etcd = etcd;
  }

  /// Starts to load the saved totals, which are there before etcd answers any later request.
  static GroupUsage open(EtcdStore etcd) {
    var usage = new GroupUsage(etcd);
    etcd.range(BlockingEtcd.under(DIRECTORY), new OnSuccess<>(usage::load));
    return usage;
  }

  private synchronized void load(RangeResponse saved) {
    for (var pair : saved.getKvsList()) {
      var key = pair.getKey().toStringUtf8().substring(DIRECTORY.length());
      try {
        totals.merge(key, Consumption.parseFrom(pair.getValue()), GroupUsage::sum);
      } catch (InvalidProtocolBufferException _) {
        unsaved.add(key);
      }
    }
    isLoaded = true;
  }

  synchronized void add(String key, Consumption used) {
    if (used.getSerializedSize() > 0) {
      totals.put(key, sum(of(key), used));
      unsaved.add(key);
    }
  }

  synchronized void remove(String key) {
    totals.remove(key);
    unsaved.add(key);
  }

  /// The total of the group with this [key][ResourceGroups#key].
  synchronized Consumption of(String key) {
    return totals.getOrDefault(key, Consumption.getDefaultInstance());
  }

  /// All totals, by [ResourceGroups#label].
  synchronized Map<String, Consumption> all() {
    var all = new TreeMap<String, Consumption>();
    totals.forEach((key, total) -> all.put(ResourceGroups.label(key), total));
    return all;
  }

  /// Starts to write the totals that have changed.
  synchronized void save() {
    if (!isLoaded) {
      return;
    }
    for (var key : unsaved) {
      var stored = ByteString.copyFromUtf8(DIRECTORY + key);
      var total = totals.get(key);
      if (total == null) {
        etcd.deleteRange(
            DeleteRangeRequest.newBuilder().setKey(stored).build(), new OnSuccess<>(_ -> {}));
      } else {
        etcd.put(
            PutRequest.newBuilder().setKey(stored).setValue(total.toByteString()).build(),
            new OnSuccess<>(_ -> {}));
      }
    }
    unsaved.clear();
  }

  /// Ignores amounts that are negative or not finite.
  private static Consumption sum(Consumption total, Consumption more) {
    var sum = total.toBuilder();
    more.getAllFields()
        .forEach((field, amount) -> {
          if (amount instanceof Double real && Double.isFinite(real) && real > 0) {
            sum.setField(field, (Double) total.getField(field) + real);
          } else if (amount instanceof Long count) {
            sum.setField(field, (Long) total.getField(field) + count);
          }
        });
    return sum.build();
  }

  /// A failed write is made good by the next one.
  private record OnSuccess<T>(Consumer<T> action) implements EtcdCallback<T> {
    @Override
    public void onResponse(T response) {
      action.accept(response);
    }

    @Override
    public void sendError(EtcdError error) {}
  }
}
