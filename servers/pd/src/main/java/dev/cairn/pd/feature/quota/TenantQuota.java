package dev.cairn.pd.feature.quota;

import com.google.protobuf.ByteString;
import dev.cairn.pd.feature.function.FunctionCatalog;
import dev.cairn.pd.service.etcd.BlockingEtcd;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import kvproto.cairnpb.Tenant;
import kvproto.mvccpb.KeyValue;

/// The rate that all stores together serve for one tenant. It is kept in etcd, in decimal:
///
/// ```
/// /cairn/quota/name/COMMON_NAME
/// /cairn/quota/keyspace/ID
/// /cairn/quota/function/NAME[/name/COMMON_NAME]
/// ```
public record TenantQuota(Tenant tenant, long unitsPerSecond) {
  public static final String DIRECTORY = "/cairn/quota/";

  private static final Pattern ID =
      Pattern.compile(
          "name/(\\P{Cc}{1,256})|keyspace/(0|[1-9][0-9]{0,7})|function/("
              + FunctionCatalog.NAME
              + ")(?:/name/(\\P{Cc}{1,256}))?");
  private static final Pattern RATE = Pattern.compile("[1-9][0-9]{0,11}");

  /// Throws [IllegalArgumentException] if the [#id] or the rate is invalid.
  public static TenantQuota parse(String id, String rate) {
    var parts = ID.matcher(id);
    if (!parts.matches()) {
      throw new IllegalArgumentException(
          "a quota needs a keyspace, a function's name, or a certificate name of 1 to 256 printable characters");
    }
    if (!RATE.matcher(rate).matches()) {
      throw new IllegalArgumentException(
          "the request units per second must be a whole number from 1 to 999999999999");
    }
    var tenant = Tenant.newBuilder();
    Optional.ofNullable(parts.group(1)).ifPresent(tenant::setName);
    Optional.ofNullable(parts.group(2)).map(Integer::valueOf).ifPresent(tenant::setKeyspace);
    Optional.ofNullable(parts.group(3)).ifPresent(tenant::setFunction);
    Optional.ofNullable(parts.group(4)).ifPresent(tenant::setName);
    return new TenantQuota(tenant.build(), Long.parseLong(rate));
  }

  /// The valid quotas among the pairs of the [#DIRECTORY].
  public static List<TenantQuota> decode(List<KeyValue> pairs) {
    var quotas = new ArrayList<TenantQuota>();
    for (var pair : pairs) {
      var id = pair.getKey().toStringUtf8().substring(DIRECTORY.length());
      var rate = pair.getValue().toStringUtf8();
      if (ID.matcher(id).matches() && RATE.matcher(rate).matches()) {
        quotas.add(parse(id, rate));
      }
    }
    return quotas;
  }

  /// The tenant's key within the [#DIRECTORY].
  public static String id(Tenant tenant) {
    if (!tenant.getFunction().isEmpty()) {
      return "function/"
          + tenant.getFunction()
          + (tenant.hasName() ? "/name/" + tenant.getName() : "");
    }
    return tenant.hasName() ? "name/" + tenant.getName() : "keyspace/" + tenant.getKeyspace();
  }

  public void save(BlockingEtcd etcd) {
    etcd.put(key(tenant), ByteString.copyFromUtf8(Long.toString(unitsPerSecond)));
  }

  /// Returns whether the tenant had a quota.
  static boolean delete(BlockingEtcd etcd, Tenant tenant) {
    return etcd.delete(key(tenant));
  }

  private static ByteString key(Tenant tenant) {
    return ByteString.copyFromUtf8(DIRECTORY + id(tenant));
  }
}
