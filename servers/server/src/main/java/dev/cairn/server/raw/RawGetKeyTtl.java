package dev.cairn.server.raw;

import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Reads;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.server.error.ErrorMapper;
import dev.cairn.server.handler.NamedHandler;
import dev.cairn.server.handler.ReadExecutor;
import dev.cairn.server.handler.RegionRequests;
import dev.cairn.server.handler.ResponseCallback;
import kvproto.kvrpcpb.RawGetKeyTTLRequest;
import kvproto.kvrpcpb.RawGetKeyTTLResponse;
import org.jspecify.annotations.Nullable;

/// Handles RawGetKeyTTL: returns a key's remaining seconds, or 0 if it never expires. Scheduled
/// like [RawGet].
final class RawGetKeyTtl extends NamedHandler<RawGetKeyTTLRequest, RawGetKeyTTLResponse> {
  private static final RawGetKeyTTLResponse NOT_FOUND =
      RawGetKeyTTLResponse.newBuilder().setNotFound(true).build();

  private final ReadExecutor readExecutor;
  private final RawRules rules;

  RawGetKeyTtl(ReadExecutor readExecutor, RawRules rules) {
    super("raw_get_key_ttl", RawGetKeyTTLRequest::getContext);
    this.readExecutor = readExecutor;
    this.rules = rules;
  }

  @Override
  public void handle(RawGetKeyTTLRequest request, ResponseCallback<RawGetKeyTTLResponse> callback) {
    String invalid = validate(request);
    var family = rules.family(request.getCf());
    if (invalid != null || family == null) {
      String text = invalid != null ? invalid : rules.unknownFamily(request.getCf());
      callback.send(RawGetKeyTTLResponse.newBuilder().setError(text).build());
      return;
    }
    byte[] key = rules.storedKey(request.getKey());
    readExecutor.readKey(
        RegionRequests.regionContext(request.getContext()),
        (view, reads) -> read(view, reads, family, key),
        RawGetKeyTtl::regionErrorResponse,
        callback);
  }

  private @Nullable String validate(RawGetKeyTTLRequest request) {
    String invalid = rules.validateRead(name(), request.getContext(), request.getKey());
    return invalid == null && !rules.format().hasExpiry() ? "get ttl on non-ttl store" : invalid;
  }

  private RawGetKeyTTLResponse read(RegionView view, Reads reads, ColumnFamily family, byte[] key) {
    var outside = RegionRequests.checkKeyInRegion(view.region(), key);
    if (outside != null) {
      return regionErrorResponse(outside);
    }
    byte[] stored = reads.get(family, key);
    var changed = view.confirm();
    if (changed != null) {
      return regionErrorResponse(changed);
    }
    view.countRead(key, ReadExecutor.bytesRead(key, stored));
    long now = rules.clock().wallMillis();
    if (stored == null || !rules.format().isLive(stored, RawRules.seconds(now))) {
      return NOT_FOUND;
    }
    long expiry = rules.format().expiry(stored);
    return RawGetKeyTTLResponse.newBuilder()
        .setTtl(RawFormat.remainingTtl(expiry, now))
        .setCairnExpiry(expiry)
        .build();
  }

  private static RawGetKeyTTLResponse regionErrorResponse(RegionError error) {
    return RawGetKeyTTLResponse.newBuilder().setRegionError(ErrorMapper.regionError(error)).build();
  }
}
