package dev.cairn.fuzz;

import dev.cairn.backup.format.BackupDecoders;
import dev.cairn.client.saga.internal.SagaDecoders;
import dev.cairn.engine.raftlog.segment.RaftLogDecoders;
import dev.cairn.multiraft.transport.grpc.TransportDecoders;
import dev.cairn.pd.metadata.raft.PdEntryDecoders;
import dev.cairn.store.command.LogEntryDecoders;
import dev.cairn.store.region.RegionStateDecoders;
import dev.cairn.tools.transfer.ExportDecoders;
import java.util.List;
import java.util.function.Supplier;

/// Related decoders that are fuzzed in one process. The first byte of an input selects the decoder.
enum FuzzTarget {
  RAFT_LOG(RaftLogDecoders::all, 10_000),
  LOG_ENTRIES(LogEntryDecoders::all, 50_000),
  PD_ENTRIES(PdEntryDecoders::all, 20_000),
  TRANSPORT(TransportDecoders::all, 50_000),
  REGION_STATE(RegionStateDecoders::all, 50_000),
  VALUES(ValueDecoders::all, 50_000),
  BACKUP(BackupDecoders::all, 10_000),
  EXPORT(ExportDecoders::all, 10_000),
  SAGAS(SagaDecoders::all, 30_000),
  /// Not a format of Cairn: it shows that the fuzzer finds bugs.
  PLANTED_BUG(PlantedBug::all, 1_000_000);

  @SuppressWarnings("ImmutableEnumChecker") // the suppliers have no state
  private final Supplier<List<Decoder>> decoders;

  private final int baseRuns;

  FuzzTarget(Supplier<List<Decoder>> decoders, int baseRuns) {
    this.baseRuns = baseRuns;
    this.decoders = decoders;
  }

  /// The number of inputs that take a second or two.
  int baseRuns() {
    return baseRuns;
  }

  List<Decoder> decoders() {
    return decoders.get();
  }
}
