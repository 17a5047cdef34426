package dev.cairn.it.wire;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Compares the descriptors in the official client's jar with ours. Everything in the jar must
/// exist here with the same number and type; we may have more, because the jar is older (April
/// 2022). The jar uses a shaded protobuf, so its descriptors are converted through bytes.
final class WireMatchesTheOfficialClientTest {

  /// Each accepted difference, as the comparison prints it, and why it is compatible.
  private static final Map<String, String> KNOWN_DIFFERENCES =
      Map.of(
          "field kvrpcpb.PrewriteRequest#7: repeated bool is_pessimistic_lock"
              + " is repeated kvrpcpb.PrewriteRequest.PessimisticAction pessimistic_actions",
          "A bool became an enum whose 0 and 1 mean the same: both are varints.",
          "field kvrpcpb.TimeDetail#1: int64 wait_wall_time_ms is uint64 wait_wall_time_ms",
          "A duration: never negative, never above 2^63.",
          "field kvrpcpb.TimeDetail#2: int64 process_wall_time_ms is uint64 process_wall_time_ms",
          "As above.",
          "field kvrpcpb.TimeDetail#3: int64 kv_read_wall_time_ms is uint64 kv_read_wall_time_ms",
          "As above.",
          "field eraftpb.ConfChangeSingle#1:"
              + " eraftpb.ConfChangeType type is eraftpb.ConfChangeType change_type",
          "Renamed upstream, same number and type.",
          "field pdpb.RecoveryPlan#3: repeated uint64 deletes is repeated uint64 tombstones",
          "Renamed upstream, same number and type.",
          "field pdpb.StoreHeartbeatResponse#5:"
              + " pdpb.RecoveryPlan plan is pdpb.RecoveryPlan recovery_plan",
          "Renamed upstream, same number and type.",
          "field raft_serverpb.ExtraMessage#2: uint64 premerge_commit is uint64 index",
          "Renamed upstream, same number and type.");

  /// The protocol files that the jar has. It predates tsopb, keyspacepb, resource_manager,
  /// disaggregated and apipb.
  private static final List<String> FILES =
      List.of(
          "brpb.proto",
          "coprocessor.proto",
          "deadlock.proto",
          "debugpb.proto",
          "disk_usage.proto",
          "encryptionpb.proto",
          "eraftpb.proto",
          "errorpb.proto",
          "import_sstpb.proto",
          "kvrpcpb.proto",
          "metapb.proto",
          "mpp.proto",
          "pdpb.proto",
          "raft_cmdpb.proto",
          "raft_serverpb.proto",
          "replication_modepb.proto",
          "tikvpb.proto",
          "tracepb.proto");

  /// Code generator options, which do not affect the wire format.
  private static final Set<String> PACKAGES_OF_OPTIONS =
      Set.of("google.protobuf", "gogoproto", "rustproto");

  @Test
  void everyOfficialDefinitionExistsWithTheSameNumberAndType() {
    assertThat(differences(official(), ours()))
        .containsExactlyInAnyOrderElementsOf(KNOWN_DIFFERENCES.keySet());
  }

  /// The jar also bundles an etcd client. Its `authpb.User` and `authpb.Role` are not compared.
  @Test
  void everyBundledEtcdDefinitionExists() {
    var official = new TreeMap<String, String>();
    collectOfficial(io.etcd.jetcd.api.JetcdProto.getDescriptor(), official);
    official
        .keySet()
        .removeIf(key -> key.startsWith("file ") || key.matches("\\w+ authpb\\.(User|Role)\\b.*"));
    var ours = new TreeMap<String, String>();
    collect(kvproto.etcdserverpb.Etcdserverpb.getDescriptor(), ours);
    assertThat(official).hasSizeGreaterThan(300);
    // The jar's etcd protocol is older. Role keys were strings, which encode like bytes, and
    // Compare.range_end has since moved to another field number.
    assertThat(differences(official, ours))
        .containsExactlyInAnyOrder(
            "field etcdserverpb.AuthRoleRevokePermissionRequest#2: string key is bytes key",
            "field etcdserverpb.AuthRoleRevokePermissionRequest#3: string range_end is bytes"
                + " range_end",
            "field etcdserverpb.Compare#8: bytes range_end is int64 lease of target_union");
  }

  @Test
  void theComparisonCoversEveryFileTheClientSpeaks() {
    SortedMap<String, String> official = official();

    assertThat(official.keySet())
        .containsAll(FILES.stream().map(file -> "file " + file).toList())
        .hasSizeGreaterThan(2_000)
        .contains(
            "method tikvpb.Tikv/BatchCommands", "method pdpb.PD/Tso", "method debugpb.Debug/Get");
  }

  private static List<String> differences(
      SortedMap<String, String> official, SortedMap<String, String> ours) {
    var differences = new ArrayList<String>();
    official.forEach((key, theirs) -> {
      String here = ours.getOrDefault(key, "missing");
      if (!here.equals(theirs)) {
        differences.add(key + ": " + theirs + " is " + here);
      }
    });
    return differences;
  }

  private static SortedMap<String, String> ours() {
    var facts = new TreeMap<String, String>();
    for (FileDescriptor root :
        List.of(
            kvproto.tikvpb.Tikvpb.getDescriptor(),
            kvproto.raft_cmdpb.RaftCmdpb.getDescriptor(),
            kvproto.pdpb.Pdpb.getDescriptor(),
            kvproto.tsopb.Tsopb.getDescriptor(),
            kvproto.debugpb.Debugpb.getDescriptor(),
            kvproto.import_sstpb.ImportSstpb.getDescriptor())) {
      collect(root, facts);
    }
    return facts;
  }

  private static void collect(FileDescriptor file, SortedMap<String, String> facts) {
    facts.putAll(WireFacts.of(file.toProto()));
    file.getDependencies().forEach(dependency -> collect(dependency, facts));
  }

  private static SortedMap<String, String> official() {
    var facts = new TreeMap<String, String>();
    for (var root :
        List.of(
            org.tikv.kvproto.Tikvpb.getDescriptor(),
            org.tikv.kvproto.RaftCmdpb.getDescriptor(),
            org.tikv.kvproto.Pdpb.getDescriptor(),
            org.tikv.kvproto.Debugpb.getDescriptor(),
            org.tikv.kvproto.ImportSstpb.getDescriptor())) {
      collectOfficial(root, facts);
    }
    return facts;
  }

  private static void collectOfficial(
      org.tikv.shade.com.google.protobuf.Descriptors.FileDescriptor file,
      SortedMap<String, String> facts) {
    if (PACKAGES_OF_OPTIONS.contains(file.getPackage())) {
      return;
    }
    try {
      facts.putAll(WireFacts.of(FileDescriptorProto.parseFrom(file.toProto().toByteArray())));
    } catch (InvalidProtocolBufferException e) {
      throw new AssertionError("descriptor of " + file.getName() + " does not parse", e);
    }
    file.getDependencies().forEach(dependency -> collectOfficial(dependency, facts));
  }
}
