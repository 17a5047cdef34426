package dev.cairn.functions.wasm;

import com.google.protobuf.ByteString;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.functions.run.TestRegion;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import kvproto.cairnpb.FunctionDefinition;

/// A program that makes a function hot with short calls, and then makes a long one during which
/// another thread needs a safepoint. It prints the outcome, and exits with 1 if the call used far
/// more CPU time than its limit.
final class LongLoopProbe {
  private static final int LIMIT_MILLIS = 500;
  private static final Duration CPU_MAX = Duration.ofSeconds(3);

  private LongLoopProbe() {}

  /// The argument is the file of a module whose argument is its number of rounds.
  @SuppressWarnings("SystemOut") // the test reads it
  static void main(String[] arguments) throws IOException {
    var watchdog = SystemEnv.create().loops().open("watchdog", Throwable::printStackTrace);
    var definition =
        FunctionDefinition.newBuilder()
            .setModule(ByteString.copyFrom(Files.readAllBytes(Path.of(arguments[0]))))
            .setCpuMillisMax(LIMIT_MILLIS)
            .setMemoryBytesMax(1 << 20);
    var function = new WasmFunction(definition.build(), watchdog);
    var region = new TestRegion(RawFormat.V1);
    for (int i = 0; i < 50; i++) {
      var _ = region.run(function, rounds(20_000));
    }
    var threads = ManagementFactory.getThreadMXBean();
    long start = threads.getCurrentThreadCpuTime();
    watchdog.schedule(Duration.ofMillis(LIMIT_MILLIS / 2), System::gc);
    var outcome = region.run(function, rounds(Integer.MAX_VALUE));
    var used = Duration.ofNanos(threads.getCurrentThreadCpuTime() - start);
    IO.println(outcome + ", after " + used);
    System.exit(used.compareTo(CPU_MAX) < 0 ? 0 : 1);
  }

  private static ByteString rounds(int count) {
    return ByteString.copyFrom(
        ByteBuffer.allocate(Integer.BYTES).order(ByteOrder.LITTLE_ENDIAN).putInt(count).array());
  }
}
