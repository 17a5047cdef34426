package dev.cairn.functions.wasm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.dylibso.chicory.wabt.Wat2Wasm;
import com.google.protobuf.ByteString;
import dev.cairn.base.env.Loop;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.functions.FunctionException;
import dev.cairn.functions.run.TestRegion;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import kvproto.cairnpb.FunctionDefinition;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class WasmFunctionTest {
  private static final long MEMORY = 1 << 20;
  @AutoClose private final Loop watchdog = SystemEnv.create().loops().open("watchdog", _ -> {});
  private final TestRegion region = new TestRegion(RawFormat.V1);

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          (loop (br 0))                                                      | time limit of 300 ms
          (loop (br_if 0 (i32.const 1)))                                     | time limit
          (loop (br_table 0 0 (i32.const 1)))                                | time limit
          (loop (drop (memory.grow (i32.const 1))) (br 0))                   | memory limit of 1MiB
          (drop (memory.grow (i32.const -1)))                                | memory limit
          (call $recurse)                                                    | call stack exhausted
          (unreachable)                                                      | it trapped
          (drop (i32.div_s (i32.const 1) (i32.const 0)))                     | divide by zero
          (call $result (i32.const 0) (i32.const 0x7ffffff0))                | out of bounds
          (drop (call $caller (i32.const -2) (i32.const 9)))                 | out of bounds
          (memory.copy (i32.const 0) (i32.const 0) (i32.const 0x7ffffff0))   | out of bounds
          (loop (call $write (i32.const 60000)) (br 0))                      | at most 8 MiB
          """)
  void aFailedCallWritesNothing(String code, String reason) {
    assertThat(run(function("(call $write (i32.const 1))" + code)))
        .startsWith("failed")
        .contains(reason);
    assertThat(region.get("a")).isNull();
    assertThat(Thread.currentThread().isInterrupted()).isFalse();
  }

  @Test
  void noStatePassesToTheNextCall() {
    var function =
        function(
            "(call $result (i32.const 0) (i32.const 1)) (i32.store8 (i32.const 0) (i32.const 98))");
    function.warmUp(SystemEnv.create().clock());
    function.refill(MEMORY);
    assertThat(Stream.generate(() -> run(function)).limit(20)).containsOnly("a");
  }

  @Test
  void onlyAllowedCallersMayCallAndTheFunctionLearnsTheirName() {
    var code = "(call $result (i32.const 0) (call $caller (i32.const 0) (i32.const 99)))";
    assertThat(run(function(code, "shop"))).isEqualTo("shop");
    assertThat(run(function(code, "bank"))).contains("permission denied", "shop");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          (memory 1)                                                                 | no function named call
          (func (export "call"))                                                     | one memory
          (memory 17) (func (export "call"))                                         | above its memory limit
          (memory 1) (func (export "call") (param i32))                              | no parameters
          (memory 1) (func (export "call")) (start 0)                                | start function
          (memory 1) (table 1000000 funcref) (func (export "call"))                  | table entries
          (memory 1) (func (export "call") (drop (v128.const i64x2 0 0)))            | V128_CONST
          (import "wasi_snapshot_preview1" "path_open" (func))                       | no files
          (import "cairn" "get" (func))                                              | must have the type
          """)
  void anUnusableModuleIsRefused(String fields, String reason) {
    byte[] module = Wat2Wasm.parse("(module " + fields + ")");
    assertThatThrownBy(() -> CompiledModule.compile(module, MEMORY))
        .isInstanceOf(FunctionException.class)
        .hasMessageContaining(reason);
  }

  @Test
  void aHugeNumberAtAnyPositionDoesNotExhaustTheHeap() {
    byte[] module = module("");
    byte[] huge = {-1, -1, -1, -1, 7};
    for (int at = 0; at <= module.length - huge.length; at++) {
      byte[] damaged = module.clone();
      System.arraycopy(huge, 0, damaged, at, huge.length);
      assertThat(catchThrowable(() -> CompiledModule.compile(damaged, MEMORY)))
          .as("byte %d", at)
          .satisfiesAnyOf(
              thrown -> assertThat(thrown).isInstanceOf(FunctionException.class),
              thrown -> assertThat(thrown).isNull());
    }
  }

  @Test
  void thePoolStaysAheadOfADoublingRateAndThenShrinks() {
    var pool = new InstancePool<>(() -> "instance");
    for (int calls = 4; calls <= 512; calls *= 2) {
      pool.refill(600);
      assertThat(pool.idle()).isBetween(calls, 600);
      for (int i = 0; i < calls; i++) {
        var _ = pool.take();
      }
    }
    IntStream.range(0, 700).forEach(_ -> pool.refill(600));
    assertThat(pool.idle()).isEqualTo(4);
  }

  @Test
  void aModuleBeyondTheHeapShareIsRefusedAndTheLoadedOneStays() {
    var code = ByteString.copyFrom(module(""));
    var deployed = new DeployedFunctions(watchdog, SystemEnv.create().clock(), code.size() * 200L);
    var first =
        FunctionDefinition.newBuilder()
            .setName("b")
            .setModule(code)
            .setCpuMillisMax(300)
            .setMemoryBytesMax(MEMORY)
            .build();
    deployed.update(List.of(first));
    deployed.update(List.of(first.toBuilder().setName("a").build(), first));
    assertThat(deployed.byName().get("a").status().getError()).contains("memory-usage-limit");
    assertThat(deployed.byName().get("b").status().getError()).isEmpty();
  }

  private String run(WasmFunction function) {
    return region.run(function, ByteString.EMPTY);
  }

  private WasmFunction function(String code, String... callers) {
    return new WasmFunction(
        FunctionDefinition.newBuilder()
            .setModule(ByteString.copyFrom(module(code)))
            .setCpuMillisMax(300)
            .setMemoryBytesMax(MEMORY)
            .addAllCallers(List.of(callers))
            .build(),
        watchdog);
  }

  private static byte[] module(String code) {
    return Wat2Wasm.parse(
        """
        (module
          (import "cairn" "put" (func $put (param i32 i32 i32 i32 i32)))
          (import "cairn" "caller" (func $caller (param i32 i32) (result i32)))
          (import "cairn" "result" (func $result (param i32 i32)))
          (memory 1) (data (i32.const 0) "abcdefgh")
          (table 8 funcref) (elem (i32.const 0) 3 3 3 3 3 3)
          (func $recurse (local i64) (call $recurse))
          (func $write (param i32)
            (call $put (i32.const 0) (i32.const 1) (i32.const 0) (local.get 0) (i32.const 0)))
          (func (export "call") %s))
        """
            .formatted(code));
  }
}
