package dev.cairn.functions.wasm;

import static org.assertj.core.api.Assertions.assertThat;

import com.dylibso.chicory.wabt.Wat2Wasm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
final class LoopPollsTest {
  private static final String HASH =
      """
      (module
        (import "cairn" "argument" (func $argument (param i32 i32) (result i32)))
        (memory 1)
        (func (export "call") (local $i i32) (local $rounds i32) (local $hash i64)
          (drop (call $argument (i32.const 0) (i32.const 4)))
          (local.set $rounds (i32.load (i32.const 0)))
          (loop $next
            (local.set $hash
              (i64.rem_s
                (i64.add (i64.mul (local.get $hash) (i64.const 48271)) (i64.const 11))
                (i64.const 1000000007)))
            (br_if $next
              (i32.lt_s (local.tee $i (i32.add (local.get $i) (i32.const 1))) (local.get $rounds))))
          (i64.store (i32.const 0) (local.get $hash))))
      """;

  /// Needs a JVM of its own, with the serial collector and the optimizing compiler.
  @Test
  void theTimeLimitEndsACountedLoopWhileACollectionWaits(@TempDir Path directory)
      throws IOException, InterruptedException {
    var module = Files.write(directory.resolve("hash.wasm"), Wat2Wasm.parse(HASH));
    var output = directory.resolve("output");
    var process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "-Xmx128m",
                "-XX:-TieredCompilation",
                "-Xbatch",
                "-cp",
                System.getProperty("java.class.path"),
                LongLoopProbe.class.getName(),
                module.toString())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertThat(process.waitFor(3, TimeUnit.MINUTES)).isTrue();
      assertThat(output).content().contains("exceeded its time limit");
      assertThat(process.exitValue()).as(Files.readString(output)).isZero();
    } finally {
      process.destroyForcibly();
    }
  }

  @Test
  void nestedLoopsAndLoopsWithParametersKeepTheirResults() {
    var module =
        Wat2Wasm.parse(
            """
            (module
              (memory 1)
              (func $triangle (param $n i32) (result i32)
                (i32.const 0)
                (loop $next (param i32) (result i32)
                  (i32.add (local.get $n))
                  (br_if $next (local.tee $n (i32.sub (local.get $n) (i32.const 1))))))
              (func (export "call") (local $i i32)
                (loop)
                (loop $outer
                  (loop $inner
                    (local.set $i (i32.add (local.get $i) (i32.const 1)))
                    (i32.store (i32.const 0)
                      (i32.add (i32.load (i32.const 0)) (call $triangle (local.get $i))))
                    (br_if $inner (i32.rem_u (local.get $i) (i32.const 10))))
                  (br_if $outer (i32.lt_u (local.get $i) (i32.const 100)))))
              (data (i32.const 0) "\\01"))
            """);
    var instance = CompiledModule.compile(module, 1 << 20).instantiate().instance();
    var _ = instance.export("call").apply();
    assertThat(instance.memory().readInt(0)).isEqualTo(1 + 100 * 101 * 102 / 6);
  }
}
