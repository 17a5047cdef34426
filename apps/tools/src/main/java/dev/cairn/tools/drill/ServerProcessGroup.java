package dev.cairn.tools.drill;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.net.port.FreePorts;
import dev.cairn.net.proxy.PartitionProxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The server processes of a drill's own cluster, on free local ports.
final class ServerProcessGroup implements AutoCloseable {
  private static final String HOST = "127.0.0.1:";

  private final ServerLauncher launcher;
  private final Path dir;
  private final List<ServerProcess> pds = new ArrayList<>();
  private final List<ServerProcess> stores = new ArrayList<>();
  private final List<String> statusAddresses = new ArrayList<>();
  private final Map<ServerProcess, PartitionProxy> proxies = new HashMap<>();
  private final Map<ServerProcess, LogWriterSuspender> disks = new HashMap<>();
  private final Map<ServerProcess, DiskFault> storeDisks = new HashMap<>();

  /// Configures the servers for the drill's fault without starting them.
  ///
  /// @param dir the directory for data and logs
  /// @param preload see [DiskFault]
  ServerProcessGroup(
      ServerLauncher launcher, Path dir, DrillKind kind, int storeCount, @Nullable Path preload) {
    this.launcher = launcher;
    this.dir = dir;
    addPds(kind);
    for (int n = 1; n <= storeCount; n++) {
      addStore(kind, n, preload);
    }
  }

  private void addPds(DrillKind kind) {
    var initialCluster = new ArrayList<String>();
    var peerUrls = new ArrayList<String>();
    for (int n = 1; n <= kind.pds(); n++) {
      peerUrls.add("http://" + HOST + FreePorts.next());
      initialCluster.add("pd-" + n + "=" + peerUrls.getLast());
    }
    for (int n = 1; n <= kind.pds(); n++) {
      var name = "pd-" + n;
      var address = HOST + FreePorts.next();
      var arguments = new ArrayList<>(List.of("pd", "--name", name));
      arguments.addAll(List.of("--data-dir", dir.resolve(name).toString()));
      arguments.addAll(List.of("--client-urls", "http://" + address));
      if (kind.pds() > 1) {
        arguments.addAll(List.of("--peer-urls", peerUrls.get(n - 1)));
        arguments.addAll(List.of("--initial-cluster", String.join(",", initialCluster)));
      }
      var disk = kind == DrillKind.PD_DISK_HANG ? new LogWriterSuspender(FreePorts.next()) : null;
      var options = disk == null ? List.<String>of() : disk.jvmOptions();
      var pd = new ServerProcess(launcher, name, address, log(name), options, arguments, Map.of());
      if (disk != null) {
        disks.put(pd, disk);
      }
      pds.add(pd);
    }
  }

  private void addStore(DrillKind kind, int n, @Nullable Path preload) {
    var name = "store-" + n;
    var address = HOST + FreePorts.next();
    var arguments = new ArrayList<>(List.of("store", "--addr", address));
    var statusAddress = HOST + FreePorts.next();
    statusAddresses.add(statusAddress);
    arguments.addAll(List.of("--status-addr", statusAddress));
    arguments.addAll(List.of("--data-dir", dir.resolve(name).toString()));
    arguments.addAll(List.of("--pd", String.join(",", pdAddresses())));
    arguments.addAll(List.of("--set", "storage.block-cache.capacity=96MiB"));
    arguments.addAll(List.of("--set", "raft-engine.memory-limit=32MiB"));
    var proxy = kind == DrillKind.PARTITION ? new PartitionProxy() : null;
    var options = proxy == null ? List.<String>of() : proxy.jvmOptions();
    var fault = new DiskFault(dir.resolve(name), preload);
    if (kind.isDiskDrill()) {
      arguments.addAll(fault.storeArguments());
    }
    var store =
        new ServerProcess(
            launcher, name, address, log(name), options, arguments, fault.environment());
    storeDisks.put(store, fault);
    if (proxy != null) {
      proxies.put(store, proxy);
    }
    stores.add(store);
  }

  private Path log(String name) {
    return dir.resolve("logs").resolve(name + ".log");
  }

  List<ServerProcess> pds() {
    return List.copyOf(pds);
  }

  List<ServerProcess> stores() {
    return List.copyOf(stores);
  }

  List<String> pdAddresses() {
    return pds.stream().map(ServerProcess::address).toList();
  }

  List<String> statusAddresses() {
    return List.copyOf(statusAddresses);
  }

  /// The client addresses of all servers.
  List<String> addresses() {
    return all().map(ServerProcess::address).toList();
  }

  /// The server with this client address.
  ServerProcess serverAt(String address) {
    return all()
        .filter(server -> server.address().equals(address))
        .findFirst()
        .orElseThrow(() ->
            new IllegalStateException("PD returned the address " + address + ", which is unknown"));
  }

  private Stream<ServerProcess> all() {
    return Stream.concat(pds.stream(), stores.stream());
  }

  /// Starts the PD members; stores need a PD leader to start.
  void startPds() {
    pds.forEach(ServerProcess::start);
  }

  /// Starts every server that is not running.
  void start() {
    all().filter(server -> !server.isAlive()).forEach(ServerProcess::start);
  }

  /// Throws if a server has exited unexpectedly.
  void checkAlive() {
    all()
        .filter(ServerProcess::hasExited)
        .findFirst()
        .ifPresent(dead -> {
          throw new CairnException(
              ErrorCode.REQUEST_FAILED,
              dead + " exited unexpectedly; run with --data-dir to keep its log");
        });
  }

  /// Partitions a store from PD and the other stores, in both directions. Clients still reach it.
  void partition(ServerProcess store) {
    proxies.forEach((caller, proxy) ->
        proxy.block(called -> caller == store || called.equals(store.address())));
  }

  /// Hangs the disk of a PD member.
  void hangDisk(ServerProcess pd) {
    Objects.requireNonNull(disks.get(pd), "only pd-disk-hang opens a debugger port").suspend();
  }

  DiskFault disk(ServerProcess store) {
    return Objects.requireNonNull(storeDisks.get(store));
  }

  /// Reverts all faults: heals partitions, resumes paused servers and restarts dead ones.
  void repair() {
    proxies.values().forEach(PartitionProxy::unblock);
    disks.values().forEach(LogWriterSuspender::resume);
    all().filter(ServerProcess::isAlive).forEach(ServerProcess::resume);
    start();
  }

  /// Kills all processes.
  @Override
  public void close() {
    all().forEach(ServerProcess::close);
    storeDisks.values().forEach(DiskFault::end);
    proxies.values().forEach(PartitionProxy::close);
  }
}
