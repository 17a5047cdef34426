package dev.cairn.rpc.placement;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import kvproto.etcdserverpb.KVGrpc;
import kvproto.etcdserverpb.RangeRequest;
import kvproto.mvccpb.KeyValue;

/// The clients whose requests the stores refuse, in PD's etcd key-value API.
///
/// ```
/// /cairn/blocked/HEX    the client's name; HEX is the same name in hexadecimal
/// ```
public record ClientBlocks(PdClient pd) {
  public static final String DIRECTORY = "/cairn/blocked/";

  /// Every store reads all names once a second.
  public static final int NAMES_MAX = 1000;

  /// The names in the pairs of the [#DIRECTORY], in order.
  public static Set<String> names(List<KeyValue> pairs) {
    var names = new TreeSet<String>();
    pairs.forEach(pair -> names.add(pair.getValue().toStringUtf8()));
    return names;
  }

  public CompletableFuture<Set<String>> list() {
    var request =
        RangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(DIRECTORY))
            .setRangeEnd(ByteString.copyFromUtf8(DIRECTORY + "~"))
            .build();
    return pd.call(PdCall.etcd(KVGrpc.getRangeMethod(), request))
        .thenApply(found -> names(found.getKvsList()));
  }

  /// A client's key within the [#DIRECTORY].
  public static String key(String client) {
    return HexFormat.of().formatHex(client.getBytes(UTF_8));
  }

  /// Blocks until PD has stored the change.
  public void set(String client, boolean isBlocked) {
    var directory = new EtcdDirectory(pd, DIRECTORY);
    var key = key(client);
    if (isBlocked) {
      directory.put(key, client);
    } else {
      directory.delete(key);
    }
  }
}
