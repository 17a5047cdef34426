package dev.cairn.net.debug;

import com.sun.management.OperatingSystemMXBean;
import dev.cairn.base.env.SystemLimits;
import dev.cairn.base.env.SystemLoad;
import dev.cairn.base.env.SystemMemory;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kvproto.diagnosticspb.ServerInfoItem;
import kvproto.diagnosticspb.ServerInfoType;

/// Facts about the machine, under the names that TiDB's inspection rules look for. Those from
/// `/proc` are left out on other systems than Linux. Calls block.
record MachineInfo(Path dataDir) {
  private static final Duration SAMPLE_TIME = Duration.ofMillis(500);
  private static final List<String> CPU_STATES =
      List.of("user", "nice", "system", "idle", "iowait", "irq", "softirq", "steal");

  /// The kernel settings that matter to a database. Some others are secrets.
  private static final List<String> SETTINGS =
      List.of(
          "fs.file-max",
          "fs.nr_open",
          "kernel.pid_max",
          "kernel.threads-max",
          "net.core.rmem_max",
          "net.core.somaxconn",
          "net.core.wmem_max",
          "net.ipv4.tcp_syncookies",
          "vm.dirty_background_ratio",
          "vm.dirty_ratio",
          "vm.max_map_count",
          "vm.overcommit_memory",
          "vm.swappiness");

  List<ServerInfoItem> read(ServerInfoType type) throws IOException, InterruptedException {
    return switch (type) {
      case HardwareInfo -> hardware();
      case SystemInfo -> system();
      case LoadInfo -> load();
      case All -> Stream.of(hardware(), system(), load()).flatMap(List::stream).toList();
      case UNRECOGNIZED -> throw new IllegalArgumentException("unknown type of server information");
    };
  }

  private List<ServerInfoItem> hardware() throws IOException {
    var items = new ArrayList<ServerInfoItem>();
    items.add(
        item(
            "cpu",
            "cpu",
            Map.of(
                "cpu-arch",
                System.getProperty("os.arch"),
                "cpu-logical-cores",
                Integer.toString(SystemLimits.read().cores()))));
    items.add(
        item(
            "memory",
            "memory",
            Map.of("capacity", Long.toString(SystemMemory.read().totalBytes()))));
    var disk = Files.getFileStore(dataDir);
    var space = usage(disk.getTotalSpace(), disk.getTotalSpace() - disk.getUsableSpace());
    space.putAll(Map.of("fstype", disk.type(), "path", dataDir.toAbsolutePath().toString()));
    items.add(item("disk", disk.name(), space));
    for (var card : NetworkInterface.networkInterfaces().toList()) {
      var addresses =
          card.inetAddresses().map(InetAddress::getHostAddress).collect(Collectors.joining(","));
      items.add(
          item(
              "net",
              card.getName(),
              Map.of(
                  "addresses",
                  addresses,
                  "is-up",
                  Boolean.toString(card.isUp()),
                  "mtu",
                  Integer.toString(card.getMTU()))));
    }
    return items;
  }

  private static List<ServerInfoItem> system() throws IOException {
    var settings = new HashMap<String, String>();
    for (var name : SETTINGS) {
      firstLine("/proc/sys/" + name.replace('.', '/'))
          .ifPresent(value -> settings.put(name, value));
    }
    var kernel =
        new HashMap<>(
            Map.of(
                "name",
                System.getProperty("os.name"),
                "version",
                System.getProperty("os.version")));
    firstLine("/sys/kernel/mm/transparent_hugepage/enabled")
        .ifPresent(value -> kernel.put("transparent_hugepage_enabled", value));
    var process =
        Map.of(
            "java-version",
            Runtime.version().toString(),
            "max-open-files",
            Long.toString(SystemLimits.read().descriptorsMax()));
    return List.of(
        item("system", "sysctl", settings),
        item("system", "kernel", kernel),
        item("system", "process", process));
  }

  private static List<ServerInfoItem> load() throws IOException, InterruptedException {
    var items = new ArrayList<ServerInfoItem>();
    firstLine("/proc/loadavg")
        .map(line -> line.split(" ", -1))
        .ifPresent(load ->
            items.add(
                item("cpu", "cpu", Map.of("load1", load[0], "load5", load[1], "load15", load[2]))));
    items.add(item("cpu", "usage", cpuUsage()));
    var memory = SystemLoad.read();
    items.add(item("memory", "virtual", usage(memory.totalMemory(), memory.usedMemory())));
    var system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
    items.add(
        item(
            "memory",
            "swap",
            usage(
                system.getTotalSwapSpaceSize(),
                system.getTotalSwapSpaceSize() - system.getFreeSwapSpaceSize())));
    return items;
  }

  private static Map<String, String> cpuUsage() throws IOException, InterruptedException {
    long[] before = cpuTicks();
    Thread.sleep(SAMPLE_TIME);
    long[] after = cpuTicks();
    long total = Arrays.stream(after).sum() - Arrays.stream(before).sum();
    var usage = new HashMap<String, String>();
    for (int i = 0; i < after.length; i++) {
      usage.put(CPU_STATES.get(i), share(after[i] - before[i], total));
    }
    return usage;
  }

  private static long[] cpuTicks() throws IOException {
    return Stream.of(firstLine("/proc/stat").orElse("").split(" +", -1))
        .skip(1)
        .limit(CPU_STATES.size())
        .mapToLong(Long::parseLong)
        .toArray();
  }

  /// TiDB's "percent" is a share from 0 to 1.
  private static Map<String, String> usage(long total, long used) {
    return new HashMap<>(
        Map.of(
            "total",
            Long.toString(total),
            "used",
            Long.toString(used),
            "free",
            Long.toString(total - used),
            "used-percent",
            share(used, total),
            "free-percent",
            share(total - used, total)));
  }

  private static String share(long part, long total) {
    return String.format(Locale.ROOT, "%.2f", (double) part / Math.max(1, total));
  }

  private static Optional<String> firstLine(String path) throws IOException {
    if (!Files.isReadable(Path.of(path))) {
      return Optional.empty();
    }
    try (var reader = Files.newBufferedReader(Path.of(path))) {
      return Optional.ofNullable(reader.readLine());
    }
  }

  private static ServerInfoItem item(String type, String name, Map<String, String> values) {
    var item = ServerInfoItem.newBuilder().setTp(type).setName(name);
    new TreeMap<>(values)
        .forEach((key, value) -> item.addPairsBuilder().setKey(key).setValue(value));
    return item.build();
  }
}
