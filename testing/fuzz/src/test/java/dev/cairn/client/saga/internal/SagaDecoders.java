package dev.cairn.client.saga.internal;

import com.google.protobuf.ByteString;
import dev.cairn.fuzz.Decoder;
import java.util.List;

/// The stored records of sagas.
public final class SagaDecoders {
  private SagaDecoders() {}

  public static List<Decoder> all() {
    var signature = new Signature(false, "order", List.of("reserve", "pay"));
    var run =
        new RunRecord(
            "id",
            signature,
            ByteString.copyFromUtf8("input"),
            100,
            5_000,
            1,
            2_000,
            RunProgress.START);
    var barrier = new BarrierRecord(BarrierRecord.State.APPLIED, 2_000);
    return List.of(
        new Decoder(
            "saga-run",
            List.of(RecordFormat.encode(run)),
            input -> RecordFormat.decodeRun("key", "id", input)),
        new Decoder(
            "saga-lease",
            List.of(RecordFormat.encode(new RunLease(1, 2_000))),
            input -> RecordFormat.decodeLease("key", input)),
        new Decoder(
            "saga-barrier",
            List.of(RecordFormat.encode(barrier)),
            input -> RecordFormat.decodeBarrier("key", input)));
  }
}
