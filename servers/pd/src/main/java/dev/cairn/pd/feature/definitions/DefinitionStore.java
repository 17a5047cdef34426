package dev.cairn.pd.feature.definitions;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.net.json.Json;
import dev.cairn.net.revocation.Revocations;
import dev.cairn.net.revocation.RevokedKeys;
import dev.cairn.pd.feature.function.FunctionCatalog;
import dev.cairn.pd.feature.quota.ResourceGroups;
import dev.cairn.pd.feature.quota.TenantQuota;
import dev.cairn.pd.schedule.driver.PlacementDriver;
import dev.cairn.pd.schedule.label.LabelJson;
import dev.cairn.pd.schedule.label.LabelRule;
import dev.cairn.pd.schedule.label.RegionLabeler;
import dev.cairn.pd.schedule.rule.PlacementRule;
import dev.cairn.pd.schedule.rule.RuleBundle;
import dev.cairn.pd.schedule.rule.RuleSet;
import dev.cairn.pd.service.etcd.BlockingEtcd;
import dev.cairn.pd.service.keyspace.KeyspaceManager;
import dev.cairn.rpc.placement.DefinitionsClient;
import java.util.Base64;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import kvproto.cairnpb.Definition;
import kvproto.cairnpb.FunctionDefinition;
import kvproto.cairnpb.GetDefinitionsResponse;
import kvproto.keyspacepb.KeyspaceMeta;
import kvproto.mvccpb.KeyValue;
import kvproto.resource_manager.ResourceGroup;
import org.jspecify.annotations.Nullable;

/// Reads and writes definitions in the form that backups store. Thread-safe; calls block.
///
/// | kind | id | value |
/// |---|---|---|
/// | `resource group` | [ResourceGroups#label] | the protobuf message, in Base64 |
/// | `quota` | [TenantQuota#id] | request units per second |
/// | `function` | its name | the `FunctionDefinition`, in Base64 |
/// | `placement rule group` | the group | a [RuleBundle] as JSON |
/// | `Region label rule` | the rule | see [LabelJson] |
/// | `keyspace id floor` | `cluster` | [KeyspaceManager#nextId], which a put only raises |
/// | `revoked key` | its hash | its name |
///
/// The default placement rule follows each cluster's own `max-replicas` and `location-labels`, so
/// it is restored only if it has constraints, a range or another role.
final class DefinitionStore {
  private static final String RESOURCE_GROUP = "resource group";
  private static final String QUOTA = "quota";
  private static final String FUNCTION = "function";
  private static final String RULE_GROUP = "placement rule group";
  private static final String LABEL_RULE = "Region label rule";

  private final BlockingEtcd etcd;
  private final FunctionCatalog functions;
  private final PlacementDriver driver;
  private final KeyspaceManager keyspaces;
  private final Revocations revocations;
  private volatile @Nullable Encoded latest;

  private record Sources(
      int nextKeyspaceId,
      List<KeyspaceMeta> keyspaces,
      List<KeyValue> groups,
      List<KeyValue> quotas,
      List<FunctionDefinition> functions,
      RuleSet rules,
      List<LabelRule> labels,
      RevokedKeys revoked) {}

  /// Kept because every store asks often during a log backup.
  private record Encoded(Sources sources, GetDefinitionsResponse response) {}

  DefinitionStore(
      BlockingEtcd etcd,
      PlacementDriver driver,
      KeyspaceManager keyspaces,
      Revocations revocations) {
    this.etcd = etcd;
    this.functions = new FunctionCatalog(etcd);
    this.driver = driver;
    this.keyspaces = keyspaces;
    this.revocations = revocations;
  }

  /// The keyspaces, the other definitions and their digest.
  GetDefinitionsResponse read() {
    var sources =
        new Sources(
            keyspaces.nextId(),
            keyspaces.listFrom(0),
            etcd.list(ResourceGroups.DIRECTORY),
            etcd.list(TenantQuota.DIRECTORY),
            functions.list(),
            driver.inspect(scheduling -> scheduling.rules().effectiveRules()),
            driver.inspect(scheduling -> scheduling.labels().rules()),
            revocations.keys());
    var known = latest;
    if (known == null || !known.sources.equals(sources)) {
      known = new Encoded(sources, encode(sources));
      latest = known;
    }
    return known.response;
  }

  private static GetDefinitionsResponse encode(Sources sources) {
    var out = GetDefinitionsResponse.newBuilder().addAllKeyspaces(sources.keyspaces);
    ResourceGroups.decode(sources.groups)
        .forEach((key, group) ->
            add(
                out,
                RESOURCE_GROUP,
                ResourceGroups.label(key),
                Base64.getEncoder().encodeToString(group.toByteArray())));
    for (var quota : TenantQuota.decode(sources.quotas)) {
      add(out, QUOTA, TenantQuota.id(quota.tenant()), Long.toString(quota.unitsPerSecond()));
    }
    for (var function : sources.functions) {
      add(
          out,
          FUNCTION,
          function.getName(),
          Base64.getEncoder().encodeToString(function.toByteArray()));
    }
    // The default rule's group comes last: it can be empty only once others cover all keys.
    var groups = new LinkedHashSet<>(RuleBundle.groupNames(sources.rules));
    groups.addLast(PlacementRule.DEFAULT.group());
    for (var group : groups) {
      var bundle = RuleBundle.of(sources.rules, group);
      if (!isImplicit(bundle)) {
        add(out, RULE_GROUP, group, bundle.toJson().toString());
      }
    }
    // With a keyspace's rule, the target would take its Regions for split already.
    sources.labels.stream()
        .filter(rule -> !rule.id().startsWith(RegionLabeler.KEYSPACE_RULE_PREFIX))
        .forEach(rule -> add(out, LABEL_RULE, rule.id(), LabelJson.toJson(rule).toString()));
    sources
        .revoked
        .names()
        .forEach((key, name) -> add(out, DefinitionsClient.REVOKED_KEY, key, name));
    if (sources.nextKeyspaceId > sources.keyspaces.getLast().getId() + 1) {
      out.addDefinitions(DefinitionsClient.keyspaceIdFloor(sources.nextKeyspaceId));
    }
    return out.setDigest(
            ByteString.copyFrom(Hashing.sha256().hashBytes(out.build().toByteArray()).asBytes()))
        .build();
  }

  private static void add(
      GetDefinitionsResponse.Builder out, String kind, String id, String value) {
    out.addDefinitionsBuilder().setKind(kind).setId(id).setValue(value);
  }

  /// Whether a new cluster has the same.
  private static boolean isImplicit(RuleBundle bundle) {
    if (!bundle.group().id().equals(PlacementRule.DEFAULT.group())) {
      return bundle.rules().isEmpty();
    }
    return bundle.group().index() == 0
        && bundle.rules().size() == 1
        && isPlainDefault(bundle.rules().getFirst());
  }

  private static boolean isPlainDefault(PlacementRule rule) {
    return rule.id().equals(PlacementRule.DEFAULT)
        && rule.range().equals(KeyRange.ALL)
        && rule.role() == PlacementRule.Role.VOTER
        && rule.constraints().isEmpty();
  }

  /// Adds or replaces a definition. Throws [IllegalArgumentException] if this cluster cannot have
  /// it.
  void put(Definition definition) {
    var value = definition.getValue();
    switch (definition.getKind()) {
      case RESOURCE_GROUP ->
          putGroup(ResourceGroups.decode(ByteString.copyFrom(Base64.getDecoder().decode(value))));
      case QUOTA -> TenantQuota.parse(definition.getId(), value).save(etcd);
      case FUNCTION -> putFunction(Base64.getDecoder().decode(value));
      case RULE_GROUP -> putBundle(RuleBundle.parse(definition.getId(), parse(value)));
      case LABEL_RULE -> putLabelRule(parse(value));
      case DefinitionsClient.KEYSPACE_ID_FLOOR ->
          keyspaces.reserveIdsBelow(Integer.parseInt(value));
      case DefinitionsClient.REVOKED_KEY ->
          revocations.add(new RevokedKeys(Map.of(definition.getId(), value)));
      default -> throw new IllegalArgumentException("this release does not know its kind");
    }
  }

  private void putGroup(ResourceGroup group) {
    var refusal = ResourceGroups.refusal(group);
    if (refusal != null) {
      throw new IllegalArgumentException(refusal);
    }
    etcd.put(
        ByteString.copyFromUtf8(ResourceGroups.key(group.getKeyspaceId(), group.getName())),
        group.toByteString());
  }

  private void putFunction(byte[] definition) {
    try {
      var _ = functions.deploy(FunctionDefinition.parseFrom(definition));
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalArgumentException("it is not a valid definition", e);
    }
  }

  private void putBundle(RuleBundle bundle) {
    bundle.requireMatch(driver.stores());
    driver.withCoordinator(scheduling -> {
      if (!scheduling.settings().replication().enablePlacementRules()) {
        throw new IllegalArgumentException("replication.enable-placement-rules is off");
      }
      scheduling
          .rules()
          .update(draft -> {
            var own = draft.rules().stream().filter(DefinitionStore::isPlainDefault).findAny();
            bundle.putInto(draft);
            if (bundle.rules().stream().anyMatch(DefinitionStore::isPlainDefault)) {
              own.ifPresent(draft::put);
            }
          });
      return bundle;
    });
  }

  private void putLabelRule(JsonNode json) {
    driver.withCoordinator(scheduling -> {
      scheduling.labels().patch(List.of(), List.of(scheduling.labels().parse(json)));
      return json;
    });
  }

  private static JsonNode parse(String value) {
    try {
      return Json.MAPPER.readTree(value);
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException("it is not valid JSON", e);
    }
  }
}
