package dev.cairn.cli.function;

import com.google.protobuf.ByteString;
import dev.cairn.base.config.ByteSize;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cli.raw.ClusterFlags;
import dev.cairn.cli.terminal.CliCommand;
import dev.cairn.cli.terminal.DurationConverter;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.functions.FunctionException;
import dev.cairn.functions.wasm.CompiledModule;
import dev.cairn.pd.feature.function.FunctionCatalog;
import dev.cairn.rpc.placement.FunctionCatalogClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import kvproto.cairnpb.FunctionDefinition;
import kvproto.cairnpb.FunctionStatus;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `cairn function deploy`.
@SuppressWarnings("FieldCanBeFinal") // picocli sets them
@Command(
    name = "deploy",
    description =
        "Adds or replaces a WebAssembly function, and waits until the stores have compiled it.")
final class DeployFunctionCommand extends CliCommand {
  @Mixin private final ClusterFlags flags = new ClusterFlags();

  @Parameters(index = "0", paramLabel = "NAME", description = "The function's name.")
  private String name = "";

  @Parameters(
      index = "1",
      paramLabel = "FILE",
      description = "A .wasm file, or a .wat file with the text form.")
  private Path file = Path.of("");

  @Option(
      names = "--time-limit",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description = "CPU time of one call, at most 1s. Default: 100ms.")
  private Duration timeLimit = Duration.ofMillis(100);

  @Option(
      names = "--memory-limit",
      paramLabel = "SIZE",
      description = "Memory of one call, at most 32MiB. Default: 8MiB.")
  private String memoryLimit = "8MiB";

  @Option(
      names = "--allow",
      paramLabel = "NAME",
      description = "A certificate name that may call it. Repeatable. Default: all clients.")
  private List<String> callers = new ArrayList<>();

  @Option(names = "--allow-all", description = "Remove the --allow names of the deployed version.")
  private boolean allowAll;

  @Option(
      names = "--wait",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description = "How long to wait for the stores. Default: 60s.")
  private Duration waitTime = Duration.ofSeconds(60);

  @Override
  public Integer call() throws InterruptedException {
    var definition = compile();
    try (var cluster = flags.connect(1)) {
      var catalog = new FunctionCatalogClient(cluster.pd());
      checkCallers(cluster.awaitPd(catalog.list(), flags.timeout()));
      var version = cluster.awaitPd(catalog.deploy(definition), flags.timeout());
      var status = awaitStores(version, () -> cluster.awaitPd(catalog.list(), flags.timeout()));
      say(
          "%s@%s is deployed. Stores ready: %d."
              .formatted(name, version, status.getReadyStoresCount()));
    }
    return Exit.OK;
  }

  private void checkCallers(List<FunctionStatus> deployed) {
    for (var status : deployed) {
      var old = status.getDefinition();
      if (old.getName().equals(name)
          && old.getCallersCount() > 0
          && callers.isEmpty()
          && !allowAll) {
        throw new CairnException(
            ErrorCode.REQUEST_FAILED,
            "only "
                + old.getCallersList()
                + " may call "
                + name
                + "; repeat --allow, or pass --allow-all");
      }
    }
  }

  /// Compiles here first, so that an invalid module never replaces a working one.
  private FunctionDefinition compile() {
    try {
      byte[] module = ModuleFile.read(file);
      var definition =
          FunctionDefinition.newBuilder()
              .setName(name)
              .setModule(ByteString.copyFrom(module))
              .setCpuMillisMax(Math.clamp(timeLimit.toMillis(), 0, Integer.MAX_VALUE))
              .setMemoryBytesMax(ByteSize.parse(memoryLimit).bytes())
              .addAllCallers(callers)
              .build();
      FunctionCatalog.validate(definition);
      var _ = CompiledModule.compile(module, definition.getMemoryBytesMax());
      return definition;
    } catch (FunctionException | IllegalArgumentException e) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED, "cannot deploy " + file + ": " + e.getMessage(), e);
    }
  }

  private FunctionStatus awaitStores(String version, Supplier<List<FunctionStatus>> list)
      throws InterruptedException {
    long start = System.nanoTime();
    while (true) {
      var status =
          list.get().stream()
              .filter(function -> function.getDefinition().getVersion().equals(version))
              .findAny()
              .orElseThrow(() -> incomplete("another command has replaced or deleted it"));
      if (status.getStoreErrorsCount() > 0) {
        throw incomplete("stores cannot compile it: " + status.getStoreErrorsMap());
      }
      if (status.getPendingStoresCount() == 0 && status.getReadyStoresCount() > 0) {
        return status;
      }
      if (Duration.ofNanos(System.nanoTime() - start).compareTo(waitTime) > 0) {
        throw incomplete(
            status.getPendingStoresCount() == 0
                ? "no store is connected"
                : "the stores "
                    + status.getPendingStoresList()
                    + " have not loaded it yet; see cairn function list");
      }
      Thread.sleep(Duration.ofMillis(100));
    }
  }

  private CairnException incomplete(String reason) {
    return new CairnException(ErrorCode.REQUEST_FAILED, name + " was saved in PD, but " + reason);
  }
}
