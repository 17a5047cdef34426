package dev.cairn.net.placement;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;
import kvproto.etcdserverpb.DeleteRangeRequest;
import kvproto.etcdserverpb.KVGrpc;
import kvproto.etcdserverpb.PutRequest;
import kvproto.etcdserverpb.RangeRequest;

/// The tokens of the HTTP API. Each is an etcd key `/cairn-tokens/ID` in PD, whose value is the
/// name that it stands for. The id is the SHA-256 of the token, so every role may read these keys.
/// Only admins can write them. Blocking.
public record AccessTokens(PdClient pd) {
  /// How long a server may rely on a lookup.
  public static final Duration CACHE_TIME = Duration.ofSeconds(5);

  private static final String DIRECTORY = "/cairn-tokens/";
  private static final int RANDOM_BYTES = 32;

  public static String id(String token) {
    return Hashing.sha256().hashString(token, UTF_8).toString();
  }

  /// Returns the new token, which is stored nowhere.
  public String create(String name) {
    var random = new byte[RANDOM_BYTES];
    new SecureRandom().nextBytes(random);
    var token = "cairn_" + HexFormat.of().formatHex(random);
    call(
        KVGrpc.getPutMethod(),
        PutRequest.newBuilder()
            .setKey(key(id(token)))
            .setValue(ByteString.copyFromUtf8(name))
            .build());
    return token;
  }

  /// The names of the tokens whose ids begin with `idPrefix`, by id.
  public Map<String, String> find(String idPrefix) {
    var request =
        RangeRequest.newBuilder().setKey(key(idPrefix)).setRangeEnd(key(idPrefix + "~")).build();
    var names = new TreeMap<String, String>();
    for (var pair : call(KVGrpc.getRangeMethod(), request).getKvsList()) {
      names.put(
          pair.getKey().substring(DIRECTORY.length()).toStringUtf8(),
          pair.getValue().toStringUtf8());
    }
    return names;
  }

  public void delete(String id) {
    call(KVGrpc.getDeleteRangeMethod(), DeleteRangeRequest.newBuilder().setKey(key(id)).build());
  }

  private static ByteString key(String id) {
    return ByteString.copyFromUtf8(DIRECTORY + id);
  }

  private <Q, R> R call(MethodDescriptor<Q, R> method, Q request) {
    return PdClient.await(pd.call(PdCall.etcd(method, request)));
  }
}
