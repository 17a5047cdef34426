package dev.cairn.client.saga.internal;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.io.ByteArrayDataOutput;
import com.google.common.io.ByteStreams;
import com.google.protobuf.ByteString;
import dev.cairn.base.error.ErrorCode;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.function.Function;
import java.util.function.ToIntFunction;

/// The stored values. Later releases must read them: change them only with a new version.
///
/// ```
/// run     = version:u8 kind:u8 name:bytes count:i32 stepName:bytes{count} input:bytes
///           startTs:i64 timeoutMillis:i64 token:i64 updatedMillis:i64
///           phase:u8 step:i32 failure:bytes lastError:bytes
/// lease   = version:u8 token:i64 expiresMillis:i64
/// barrier = version:u8 state:u8 updatedMillis:i64
/// bytes   = length:i32 u8{length}
/// ```
///
/// Numbers are big-endian and text is UTF-8. `kind` is 1 for a saga and 2 for TCC.
public final class RecordFormat {
  private static final int VERSION = 1;
  private static final int SAGA = 1;
  private static final int TCC = 2;

  private RecordFormat() {}

  static byte[] encode(RunRecord run) {
    var out = begin();
    out.writeByte(run.signature().isTcc() ? TCC : SAGA);
    write(out, run.signature().name());
    out.writeInt(run.signature().steps().size());
    run.signature().steps().forEach(step -> write(out, step));
    write(out, run.input());
    out.writeLong(run.startTs());
    out.writeLong(run.timeoutMillis());
    out.writeLong(run.token());
    out.writeLong(run.updatedMillis());
    out.writeByte(run.progress().phase().code);
    out.writeInt(run.progress().step());
    write(out, run.progress().failure());
    write(out, run.progress().lastError());
    return out.toByteArray();
  }

  static byte[] encode(RunLease lease) {
    var out = begin();
    out.writeLong(lease.token());
    out.writeLong(lease.expiresMillis());
    return out.toByteArray();
  }

  /// The value of a barrier key.
  public static byte[] encode(BarrierRecord barrier) {
    var out = begin();
    out.writeByte(barrier.state().code);
    out.writeLong(barrier.updatedMillis());
    return out.toByteArray();
  }

  static RunRecord decodeRun(String key, String id, byte[] value) {
    return decode(key, value, in -> readRun(id, in));
  }

  static RunLease decodeLease(String key, byte[] value) {
    return decode(key, value, in -> new RunLease(in.getLong(), in.getLong()));
  }

  /// Decodes the value of a barrier key.
  public static BarrierRecord decodeBarrier(String key, byte[] value) {
    return decode(
        key,
        value,
        in ->
            new BarrierRecord(
                byCode(BarrierRecord.State.values(), state -> state.code, in.get()), in.getLong()));
  }

  private static RunRecord readRun(String id, ByteBuffer in) {
    var signature = readSignature(in);
    var run =
        new RunRecord(
            id,
            signature,
            readBytes(in),
            in.getLong(),
            in.getLong(),
            in.getLong(),
            in.getLong(),
            new RunProgress(
                byCode(Phase.values(), phase -> phase.code, in.get()),
                in.getInt(),
                readText(in),
                readText(in)));
    int step = run.progress().step();
    checkArgument(step >= 0 && step < signature.steps().size(), "there is no step %s", step);
    return run;
  }

  private static Signature readSignature(ByteBuffer in) {
    int kind = in.get();
    checkArgument(kind == SAGA || kind == TCC, "unknown kind %s", kind);
    var name = readText(in);
    var steps = new ArrayList<String>();
    for (int left = in.getInt(); left > 0; left--) {
      steps.add(readText(in));
    }
    return new Signature(kind == TCC, name, steps);
  }

  private static <T> T decode(String key, byte[] value, Function<ByteBuffer, T> reader) {
    var in = ByteBuffer.wrap(value);
    try {
      int version = Byte.toUnsignedInt(in.get());
      if (version != VERSION) {
        throw new UnreadableRecordException(
            ErrorCode.DATA_VERSION_UNKNOWN,
            "the saga record '%s' has format version %d, but this client reads only version %d"
                .formatted(key, version, VERSION),
            null);
      }
      T decoded = reader.apply(in);
      checkArgument(!in.hasRemaining(), "it is too long");
      return decoded;
    } catch (BufferUnderflowException | IllegalArgumentException e) {
      var reason = e instanceof BufferUnderflowException ? "it is too short" : e.getMessage();
      throw new UnreadableRecordException(
          ErrorCode.REQUEST_FAILED, "the saga record '" + key + "' is corrupt: " + reason, e);
    }
  }

  private static <T> T byCode(T[] values, ToIntFunction<T> codeOf, int code) {
    return Arrays.stream(values)
        .filter(value -> codeOf.applyAsInt(value) == code)
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("unknown state " + code));
  }

  private static ByteArrayDataOutput begin() {
    var out = ByteStreams.newDataOutput();
    out.writeByte(VERSION);
    return out;
  }

  private static void write(ByteArrayDataOutput out, String text) {
    write(out, ByteString.copyFromUtf8(text));
  }

  private static void write(ByteArrayDataOutput out, ByteString bytes) {
    out.writeInt(bytes.size());
    out.write(bytes.toByteArray());
  }

  private static String readText(ByteBuffer in) {
    return readBytes(in).toStringUtf8();
  }

  private static ByteString readBytes(ByteBuffer in) {
    int length = in.getInt();
    checkArgument(length >= 0 && length <= in.remaining(), "it is too short");
    return ByteString.copyFrom(in, length);
  }
}
