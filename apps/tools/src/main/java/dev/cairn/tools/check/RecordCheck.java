package dev.cairn.tools.check;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.base.bytes.Printable;
import dev.cairn.base.error.CairnException;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.client.internal.raw.RawExecutor;
import dev.cairn.client.internal.raw.RawOperation;
import dev.cairn.client.internal.raw.RawOptions;
import dev.cairn.client.internal.raw.RawRpc;
import dev.cairn.client.internal.raw.RawSender;
import dev.cairn.client.routing.KeyCodec;
import dev.cairn.client.routing.RegionLocation;
import dev.cairn.engine.replicated.Region;
import dev.cairn.rpc.placement.PdClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import kvproto.cairnpb.CheckRecordsRequest;
import kvproto.cairnpb.CheckRecordsResponse;
import kvproto.cairnpb.CheckRecordsResponse.Damage;
import kvproto.cairnpb.RecordsGrpc;
import kvproto.cairnpb.RepairRecordsRequest;
import kvproto.cairnpb.RepairRecordsResponse;
import kvproto.kvrpcpb.Context;

/// Asks the leaders of Regions for their damaged transactional keys, and repairs them if it is told
/// to. Single use.
final class RecordCheck {
  private static final int PARALLELISM = 8;
  private static final int LISTED_KEYS_MAX = 1000;
  private static final RawRpc<CheckRecordsRequest, CheckRecordsResponse> CHECK =
      new RawRpc<>(
          RecordsGrpc.getCheckMethod(),
          false,
          CheckRecordsResponse::hasRegionError,
          CheckRecordsResponse::getRegionError,
          CheckRecordsResponse::getError);
  private static final RawRpc<RepairRecordsRequest, RepairRecordsResponse> REPAIR =
      new RawRpc<>(
          RecordsGrpc.getRepairMethod(),
          false,
          RepairRecordsResponse::hasRegionError,
          RepairRecordsResponse::getRegionError,
          RepairRecordsResponse::getError);

  private final PdClient pd;
  private final RawSender sender;
  private final RawExecutor executor;
  private final boolean repairs;
  private final Consumer<String> notes;
  private final ConcurrentLinkedQueue<Problem> problems = new ConcurrentLinkedQueue<>();

  /// @param notes receives each repaired key, on any thread
  RecordCheck(
      ClusterConnection cluster, Duration timeout, boolean repairs, Consumer<String> notes) {
    this.pd = cluster.pd();
    // This codec leaves stored keys unchanged.
    this.sender = new RawSender(cluster, KeyCodec.RAW);
    this.executor =
        new RawExecutor(cluster.router(), new RawOptions(timeout, timeout.dividedBy(3), true));
    this.repairs = repairs;
    this.notes = notes;
  }

  /// Returns the problems that remain. `progress` receives the number of finished Regions, on any
  /// thread.
  List<Problem> run(List<Region> regions, LongConsumer progress) {
    var done = new AtomicLong();
    var tasks = new ArrayList<Runnable>();
    for (var region : regions) {
      tasks.add(() -> {
        check(region);
        progress.accept(done.incrementAndGet());
      });
    }
    ParallelRunner.run(tasks, PARALLELISM);

    return problems.stream().sorted(Comparator.comparingLong(Problem::region)).toList();
  }

  private void check(Region region) {
    var name = "Region %d (%s): ".formatted(region.id(), RangeText.of(region.range()));
    var listed = new ArrayList<String>();
    long count = 0;
    var start = ByteString.copyFrom(region.range().start().bytes());
    var end = ByteString.copyFrom(region.range().end().bytes());
    try {
      do {
        var page = repairs ? repairPage(start, end) : readPage(start, end);
        count += page.getDamageCount();
        page.getDamageList().stream()
            .limit(LISTED_KEYS_MAX - listed.size())
            .map(RecordCheck::describe)
            .forEach(listed::add);
        start = page.getNextKey();
      } while (!start.isEmpty());
    } catch (CairnException e) {
      problems.add(
          new Problem(Problem.Kind.RECORDS_NOT_CHECKED, region.id(), 0, name + e.getMessage()));
    }
    if (count > 0) {
      problems.add(
          new Problem(
              Problem.Kind.RECORDS_DAMAGED,
              region.id(),
              0,
              name + "damaged transactional keys: " + count,
              listed));
    }
  }

  private CheckRecordsResponse readPage(ByteString start, ByteString end) {
    var request = CheckRecordsRequest.newBuilder().setStartKey(start).setEndKey(end);
    return executor.await(
        new RawOperation<>(
            "checking records",
            call ->
                sender.send(call, CHECK, start, context -> request.setContext(context).build())));
  }

  /// Repairs the keys of a page, and returns it with the damage that a second read still finds.
  private CheckRecordsResponse repairPage(ByteString start, ByteString end) {
    var page = readPage(start, end);
    if (page.getDamageCount() == 0) {
      return page;
    }
    var keys = page.getDamageList().stream().map(Damage::getKey).toList();
    var request = new Repair(keys, PdClient.await(pd.timestamp()));
    var _ =
        executor.await(
            new RawOperation<>("repairing records", call -> sender.send(call, REPAIR, request)));
    var after = page.toBuilder().clearDamage();
    for (var from = keys.getFirst(); !from.isEmpty(); ) {
      var part = readPage(from, page.getNextKey().isEmpty() ? end : page.getNextKey());
      after.addAllDamage(part.getDamageList());
      from = part.getNextKey();
    }
    var remaining = after.getDamageList().stream().map(Damage::getKey).toList();
    page.getDamageList().stream()
        .filter(one -> !remaining.contains(one.getKey()))
        .forEach(one -> notes.accept("Repaired " + describe(one)));
    return after.build();
  }

  /// Leaves out the keys that a split has moved to another Region; they stay damaged.
  private record Repair(List<ByteString> keys, long startTs)
      implements RawSender.RequestSource<RepairRecordsRequest> {
    @Override
    public Key lookupKey() {
      return toKey(keys.getFirst());
    }

    @Override
    public RepairRecordsRequest build(RegionLocation location, Context.Builder context) {
      return RepairRecordsRequest.newBuilder()
          .setContext(context)
          .setStartTs(startTs)
          .addAllKeys(keys.stream().filter(key -> location.range().contains(toKey(key))).toList())
          .build();
    }
  }

  private static Key toKey(ByteString bytes) {
    return Key.of(bytes.toByteArray());
  }

  private static String describe(Damage damage) {
    return "\"%s\": %s"
        .formatted(
            Printable.of(MemComparable.decode(damage.getKey().toByteArray())),
            damage.getDescription());
  }
}
