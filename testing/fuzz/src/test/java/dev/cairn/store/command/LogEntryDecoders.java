package dev.cairn.store.command;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.engine.replicated.ReadSet;
import dev.cairn.engine.replicated.Receipt;
import dev.cairn.engine.replicated.WriteCommand;
import dev.cairn.engine.replicated.WriteOutcome;
import dev.cairn.fuzz.Decoder;
import dev.cairn.fuzz.Samples;
import dev.cairn.raft.log.Entry;
import dev.cairn.raft.log.EntryKind;
import dev.cairn.store.command.LogEntryCodec.Decoded;
import dev.cairn.store.split.SplitCommand;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;

/// The entries of a Region's Raft log, down to the mutations of each write.
public final class LogEntryDecoders {
  private static final Epoch EPOCH = Samples.REGION.epoch();

  private LogEntryDecoders() {}

  public static List<Decoder> all() {
    var change =
        new ChangePeers(3, List.of(new ChangePeers.PeerChange(ChangePeers.Kind.ADD_VOTER, 7, 3)));
    return List.of(
        new Decoder("log-entry", entries(), LogEntryDecoders::decodeEntry),
        new Decoder("write", writes(), input -> decodeWrite(ByteBuffer.wrap(input))),
        new Decoder("conf-change", List.of(change.encode()), ChangePeers::decode));
  }

  private static List<byte[]> writes() {
    byte[] key = Samples.bytes("key");
    byte[] value = Samples.bytes("value");
    var family = ColumnFamily.DEFAULT;
    List<Mutation> mutations =
        List.of(
            new Mutation.Put(family, key, value),
            new Mutation.Delete(ColumnFamily.LOCK, key),
            new Mutation.DeleteRange(ColumnFamily.WRITE, key, new byte[0]));
    return Stream.<WriteCommand>of(
            new WriteCommand.Mutate(mutations),
            new WriteCommand.Mutate(mutations, 100),
            new WriteCommand.Flashback(100, true),
            new WriteCommand.CollectGarbage(
                Samples.SAFE_POINTS, new WriteCommand.Mutate(mutations)),
            new WriteCommand.CompareAndSwap(family, key, null, value),
            new WriteCommand.CompareAndSwap(family, key, value, value, RawFormat.V2, 1_000),
            new WriteCommand.Guarded(
                new ReadSet(List.of(KeyRange.ALL), RawFormat.V2, 1_000, key),
                new WriteCommand.Mutate(List.of(new Mutation.Put(family, key, key))),
                List.of(new Receipt(Key.of(key), key))),
            new WriteCommand.DeleteExpired(family, List.of(key), RawFormat.V1TTL, 1_000))
        .map(command -> WriteCodec.encode(command, Samples.REGION))
        .toList();
  }

  private static List<byte[]> entries() {
    byte[] write = writes().getFirst();
    var split =
        new SplitCommand(
            EPOCH, true, List.of(new SplitCommand.Part(Key.of("f"), 8, List.of(9L, 10L))));
    var tail = List.of(new Entry(6, 11, EntryKind.NORMAL, LogEntryCodec.checksum()));
    return List.of(
        LogEntryCodec.writes(4, List.of(write, write), 2L * write.length),
        LogEntryCodec.compact(10, 6),
        LogEntryCodec.ingest(
            new IngestCommand(4, 77, List.of(new IngestCommand.File(ColumnFamily.WRITE, 900, -5)))),
        LogEntryCodec.checksum(),
        LogEntryCodec.destroyRange(new KeyRange(Key.of("a"), Key.of("b"))),
        LogEntryCodec.split(split.encode()),
        LogEntryCodec.prepareMerge(new PrepareMerge(EPOCH, 10, Samples.REGION)),
        LogEntryCodec.commitMerge(new CommitMerge(EPOCH, Samples.REGION, 10, 6, tail)),
        LogEntryCodec.rollbackMerge(new RollbackMerge(11)));
  }

  private static void decodeEntry(byte[] input) {
    switch (LogEntryCodec.decode(input)) {
      case Decoded.Writes(_, var writes) -> writes.forEach(LogEntryDecoders::decodeWrite);
      case Decoded.Splits(var payload) -> SplitCommand.decode(payload);
      default -> {}
    }
  }

  private static void decodeWrite(ByteBuffer write) {
    if (WriteCodec.flashback(write) != null) {
      return;
    }
    var _ = WriteCodec.flashbackStartTs(write);
    var _ = WriteCodec.gcSafePoints(write);
    if (WriteCodec.isConditional(write)) {
      var _ = ApplyWrites.changes(write, new WriteOutcome.Swapped(true, null));
      return;
    }
    try (var engine = Samples.engine();
        var batch = engine.batch()) {
      WriteCodec.applyMutations(write, batch);
    }
    var _ = WriteCodec.decodeMutations(write);
  }
}
