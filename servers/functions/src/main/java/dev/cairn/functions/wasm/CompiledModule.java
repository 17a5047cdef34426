package dev.cairn.functions.wasm;

import com.dylibso.chicory.compiler.InterpreterFallback;
import com.dylibso.chicory.compiler.MachineFactoryCompiler;
import com.dylibso.chicory.runtime.Instance;
import com.dylibso.chicory.runtime.Machine;
import com.dylibso.chicory.runtime.Memory;
import com.dylibso.chicory.wasm.Parser;
import com.dylibso.chicory.wasm.WasmModule;
import com.dylibso.chicory.wasm.types.ExternalType;
import com.dylibso.chicory.wasm.types.FunctionImport;
import com.dylibso.chicory.wasm.types.FunctionType;
import com.dylibso.chicory.wasm.types.OpCode;
import dev.cairn.base.config.ByteSize;
import dev.cairn.functions.FunctionException;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// A module that was checked and compiled. Thread-safe.
///
/// It may use only the instructions whose time and memory can be limited: those of WebAssembly 2.0,
/// without SIMD and without the bulk operations on tables.
public final class CompiledModule {
  private static final int TABLE_ENTRIES_MAX = 10_000;
  private static final long INSTANCE_OVERHEAD_BYTES = 128L << 10;
  private static final Set<OpCode> UNSUPPORTED =
      EnumSet.of(
          OpCode.THROW,
          OpCode.THROW_REF,
          OpCode.TRY_TABLE,
          OpCode.RETURN_CALL,
          OpCode.RETURN_CALL_INDIRECT,
          OpCode.CALL_REF,
          OpCode.RETURN_CALL_REF);

  private final WasmModule module;
  private final int pagesMax;
  private final int initialPages;
  private final Set<HostCalls.Import> imports;
  private final List<String> entryPoints;
  private final Function<Instance, Machine> machines;

  /// An instance whose code has not run yet. It serves one call.
  record Fresh(Instance instance, HostCalls host) {}

  private CompiledModule(byte[] binary, int pagesMax) {
    var original = Parser.parse(binary);
    this.pagesMax = pagesMax;
    this.imports = imports(original);
    this.entryPoints = entryPoints(original);
    this.initialPages = initialPages(original, pagesMax);
    checkInstructions(original);
    this.module = LoopPolls.addTo(original, binary);
    this.machines =
        MachineFactoryCompiler.builder(module)
            .withInterpreterFallback(InterpreterFallback.FAIL)
            .compile();
  }

  /// The module without what does not affect its execution. Throws [FunctionException].
  public static byte[] strip(byte[] module) {
    return explainingFailure(() -> ModuleSections.checkAndStrip(module));
  }

  /// Throws [FunctionException] if the module cannot be a function with this much memory.
  public static CompiledModule compile(byte[] module, long memoryBytesMax) {
    return explainingFailure(() -> {
      var compiled =
          new CompiledModule(
              ModuleSections.checkAndStrip(module),
              Math.toIntExact(memoryBytesMax / Memory.PAGE_SIZE));
      var trial = compiled.instantiate().instance;
      for (var name : compiled.entryPoints) {
        if (!trial.exportType(name).equals(FunctionType.empty())) {
          throw new FunctionException(
              "its export " + name + " must have no parameters and no result");
        }
      }
      return compiled;
    });
  }

  /// Chicory reports damage with exceptions of many types.
  private static <T> T explainingFailure(Supplier<T> step) {
    try {
      return step.get();
    } catch (RuntimeException | LinkageError | StackOverflowError | AssertionError e) {
      var reason = Objects.requireNonNullElse(e.getMessage(), e.toString());
      throw new FunctionException(
          "invalid module: " + reason.lines().findFirst().orElse("").replaceAll("\\p{Cc}", " "), e);
    }
  }

  Fresh instantiate() {
    var host = new HostCalls();
    return new Fresh(
        Instance.builder(module)
            .withMachineFactory(machines)
            .withImportValues(host.link(imports))
            .withMemoryFactory(declared -> new LimitedMemory(declared, pagesMax))
            .withStart(false)
            .build(),
        host);
  }

  /// The exports that a call runs, in order.
  List<String> entryPoints() {
    return entryPoints;
  }

  long instanceBytes() {
    return (long) initialPages * Memory.PAGE_SIZE + INSTANCE_OVERHEAD_BYTES;
  }

  private static List<String> entryPoints(WasmModule module) {
    var exports = module.exportSection();
    var functions =
        IntStream.range(0, exports.exportCount())
            .mapToObj(exports::getExport)
            .filter(export -> export.exportType() == ExternalType.FUNCTION)
            .map(export -> export.name())
            .toList();
    if (!functions.contains("call")) {
      throw new FunctionException("it exports no function named call");
    }
    return Stream.of("_initialize", "call").filter(functions::contains).toList();
  }

  private static Set<HostCalls.Import> imports(WasmModule module) {
    var found = EnumSet.noneOf(HostCalls.Import.class);
    for (var wanted : module.importSection().stream().map(FunctionImport.class::cast).toList()) {
      var known =
          Arrays.stream(HostCalls.Import.values())
              .filter(offered ->
                  wanted.module().equals(HostCalls.MODULE) && wanted.name().equals(offered.label()))
              .findAny()
              .orElseThrow(() ->
                  new FunctionException(
                      "it imports %s.%s, but a function has no files, network or clock, only these imports from cairn: %s"
                          .formatted(
                              wanted.module(),
                              wanted.name(),
                              Arrays.stream(HostCalls.Import.values())
                                  .map(HostCalls.Import::label)
                                  .toList())));
      if (!module.typeSection().getType(wanted.typeIndex()).equals(known.type())) {
        throw new FunctionException(
            "its import cairn." + known.label() + " must have the type " + known.type());
      }
      found.add(known);
    }
    return found;
  }

  private static int initialPages(WasmModule module, int pagesMax) {
    var limits =
        module
            .memorySection()
            .filter(memories -> memories.memoryCount() == 1)
            .orElseThrow(() -> new FunctionException("it must define one memory"))
            .getMemory(0)
            .limits();
    ModuleSections.require(!limits.shared(), "shared memory");
    if (limits.initialPages() > pagesMax) {
      throw new FunctionException(
          "it starts with %s of memory, above its memory limit of %s"
              .formatted(
                  new ByteSize((long) limits.initialPages() * Memory.PAGE_SIZE),
                  new ByteSize((long) pagesMax * Memory.PAGE_SIZE)));
    }
    return limits.initialPages();
  }

  private static void checkInstructions(WasmModule module) {
    var tables = module.tableSection();
    long entries =
        IntStream.range(0, tables.tableCount())
            .mapToLong(index -> 1 + tables.getTable(index).limits().min())
            .sum();
    ModuleSections.require(
        entries <= TABLE_ENTRIES_MAX, "more than " + TABLE_ENTRIES_MAX + " table entries");
    for (var body : module.codeSection().functionBodies()) {
      for (var instruction : body.instructions()) {
        var opcode = instruction.opcode();
        if (!isSupported(opcode)) {
          ModuleSections.require(false, "the instruction " + opcode);
        }
      }
    }
  }

  private static boolean isSupported(OpCode opcode) {
    int code = opcode.opcode();
    return code <= OpCode.REF_FUNC.opcode()
        ? !UNSUPPORTED.contains(opcode)
        : code >= OpCode.I32_TRUNC_SAT_F32_S.opcode() && code <= OpCode.MEMORY_FILL.opcode();
  }
}
