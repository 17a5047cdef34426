package dev.cairn.tools.drill;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The server processes of a drill's own cluster, on free local ports.
final class Fleet implements AutoCloseable {
  private static final String HOST = "127.0.0.1:";

  private final ServerLauncher launcher;
  private final Path dir;
  private final Deque<Integer> ports;
  private final List<Server> pds = new ArrayList<>();
  private final List<Server> stores = new ArrayList<>();
  private final List<String> statusAddresses = new ArrayList<>();
  private final Map<Server, Outlet> outlets = new HashMap<>();
  private final Map<Server, DiskHang> disks = new HashMap<>();
  private final Map<Server, DiskFault> storeDisks = new HashMap<>();

  /// Configures the servers for the drill's fault without starting them.
  ///
  /// @param dir the directory for data and logs
  /// @param preload see [DiskFault]
  Fleet(ServerLauncher launcher, Path dir, Kind kind, int storeCount, @Nullable Path preload) {
    this.launcher = launcher;
    this.dir = dir;
    this.ports = freePorts(3 * kind.pds() + 2 * storeCount);
    addPds(kind);
    for (int n = 1; n <= storeCount; n++) {
      addStore(kind, n, preload);
    }
  }

  /// Holds all ports at once, so that none is returned twice.
  private static Deque<Integer> freePorts(int count) {
    var held = new ArrayList<ServerSocket>();
    var free = new ArrayDeque<Integer>();
    try {
      for (int i = 0; i < count; i++) {
        var socket = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"));
        held.add(socket);
        free.add(socket.getLocalPort());
      }
      for (var socket : held) {
        socket.close();
      }
      return free;
    } catch (IOException failed) {
      throw new CairnException(ErrorCode.REQUEST_FAILED, "no free local ports", failed);
    }
  }

  private void addPds(Kind kind) {
    var founders = new ArrayList<String>();
    var peerUrls = new ArrayList<String>();
    for (int n = 1; n <= kind.pds(); n++) {
      peerUrls.add("http://" + HOST + ports.pop());
      founders.add("pd-" + n + "=" + peerUrls.getLast());
    }
    for (int n = 1; n <= kind.pds(); n++) {
      var name = "pd-" + n;
      var address = HOST + ports.pop();
      var arguments = new ArrayList<>(List.of("pd", "--name", name));
      arguments.addAll(List.of("--data-dir", dir.resolve(name).toString()));
      arguments.addAll(List.of("--client-urls", "http://" + address));
      if (kind.pds() > 1) {
        arguments.addAll(List.of("--peer-urls", peerUrls.get(n - 1)));
        arguments.addAll(List.of("--initial-cluster", String.join(",", founders)));
      }
      var disk = kind == Kind.PD_DISK_HANG ? new DiskHang(ports.pop()) : null;
      var options = disk == null ? List.<String>of() : disk.jvmOptions();
      var pd = new Server(launcher, name, address, log(name), options, arguments, Map.of());
      if (disk != null) {
        disks.put(pd, disk);
      }
      pds.add(pd);
    }
  }

  private void addStore(Kind kind, int n, @Nullable Path preload) {
    var name = "store-" + n;
    var address = HOST + ports.pop();
    var arguments = new ArrayList<>(List.of("store", "--addr", address));
    var statusAddress = HOST + ports.pop();
    statusAddresses.add(statusAddress);
    arguments.addAll(List.of("--status-addr", statusAddress));
    arguments.addAll(List.of("--data-dir", dir.resolve(name).toString()));
    arguments.addAll(List.of("--pd", String.join(",", pdAddresses())));
    arguments.addAll(List.of("--set", "storage.block-cache.capacity=96MiB"));
    arguments.addAll(List.of("--set", "raft-engine.memory-limit=32MiB"));
    var outlet = kind == Kind.PARTITION ? new Outlet() : null;
    var options = outlet == null ? List.<String>of() : outlet.jvmOptions();
    var fault = new DiskFault(dir.resolve(name), preload);
    if (kind.isDiskDrill()) {
      arguments.addAll(fault.storeArguments());
    }
    var store =
        new Server(launcher, name, address, log(name), options, arguments, fault.environment());
    storeDisks.put(store, fault);
    if (outlet != null) {
      outlets.put(store, outlet);
    }
    stores.add(store);
  }

  private Path log(String name) {
    return dir.resolve("logs").resolve(name + ".log");
  }

  List<Server> pds() {
    return List.copyOf(pds);
  }

  List<Server> stores() {
    return List.copyOf(stores);
  }

  List<String> pdAddresses() {
    return pds.stream().map(Server::address).toList();
  }

  List<String> statusAddresses() {
    return List.copyOf(statusAddresses);
  }

  /// The client addresses of all servers.
  List<String> addresses() {
    return all().map(Server::address).toList();
  }

  /// The server with this client address.
  Server at(String address) {
    return all()
        .filter(server -> server.address().equals(address))
        .findFirst()
        .orElseThrow(() ->
            new IllegalStateException("PD returned the address " + address + ", which is unknown"));
  }

  private Stream<Server> all() {
    return Stream.concat(pds.stream(), stores.stream());
  }

  /// Starts the PD members; stores need a PD leader to start.
  void startPds() {
    pds.forEach(Server::start);
  }

  /// Starts every server that is not running.
  void start() {
    all().forEach(Server::start);
  }

  /// Throws if a server has exited unexpectedly.
  void mustLive() {
    all()
        .filter(Server::hasEnded)
        .findFirst()
        .ifPresent(dead -> {
          throw new CairnException(
              ErrorCode.REQUEST_FAILED,
              dead + " exited unexpectedly; run with --data-dir to keep its log");
        });
  }

  /// Partitions a store from PD and the other stores, in both directions. Clients still reach it.
  void cutOff(Server store) {
    outlets.forEach((caller, outlet) ->
        outlet.cut(called -> caller == store || called.equals(store.address())));
  }

  /// Hangs the disk of a PD member.
  void hangDisk(Server pd) {
    Objects.requireNonNull(disks.get(pd), "only pd-disk-hang opens a debugger port").begin();
  }

  DiskFault disk(Server store) {
    return Objects.requireNonNull(storeDisks.get(store));
  }

  /// Reverts all faults: heals partitions, resumes paused servers and restarts dead ones.
  void mend() {
    outlets.values().forEach(Outlet::open);
    disks.values().forEach(DiskHang::end);
    all().filter(Server::isAlive).forEach(Server::resume);
    start();
  }

  /// Kills all processes.
  @Override
  public void close() {
    all().forEach(Server::end);
    storeDisks.values().forEach(DiskFault::end);
    outlets.values().forEach(Outlet::close);
  }
}
