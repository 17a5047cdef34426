package dev.cairn.server.grpc.access;

import com.google.protobuf.Message;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.engine.replicated.Region;
import dev.cairn.net.access.KeyspaceSet;
import dev.cairn.net.access.Permission;
import dev.cairn.net.access.PermissionTable;
import dev.cairn.net.access.Role;
import dev.cairn.rpc.txn.RequestSources;
import dev.cairn.server.handler.KeyScope;
import dev.cairn.server.handler.RpcTable;
import java.util.Optional;
import java.util.function.LongFunction;
import kvproto.errorpb.Error;
import kvproto.errorpb.RegionNotFound;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.PessimisticRollbackRequest;
import kvproto.kvrpcpb.ResolveLockRequest;
import kvproto.kvrpcpb.ResolveLockResponse;

/// Decides what becomes of one request from a caller with a given role. Thread-safe.
///
/// A reader that meets a lock must learn the transaction's status, but the requests for that can
/// also end the transaction. For a caller that may only read the keys, they therefore become
/// `StatusQueries`.
///
/// @param format only API V2 has keyspaces; otherwise a role needs access to all data
/// @param ledRegions finds a Region that this store leads
public record RequestPolicy(
    RpcTable rpcs,
    PermissionTable permissions,
    RawFormat format,
    LongFunction<Optional<Region>> ledRegions) {
  private static final Verdict IGNORE_RESOLVE =
      new Verdict.Respond(ResolveLockResponse.getDefaultInstance());

  /// What to do with a request.
  sealed interface Verdict {
    /// Serve or forward this request, which may differ from the one received.
    record Serve(Message request) implements Verdict {}

    /// Send this response instead, after `StatusQueries.RETRY_DELAY`.
    record Respond(Message response) implements Verdict {}

    /// Send this Region error, so that the client retries with current routing.
    record Retry(Error error) implements Verdict {}

    /// Deny the request.
    record Deny() implements Verdict {}
  }

  Verdict decide(Role role, Permission required, Message request) {
    if (!role.permits(required)) {
      return new Verdict.Deny();
    }
    boolean needsKeys = required == Permission.READ || required == Permission.WRITE;
    if (!needsKeys || covers(role.writable(), request)) {
      return new Verdict.Serve(request);
    }
    return switch (request) {
      case ResolveLockRequest resolve when resolve.getKeysCount() == 0 ->
          decideForRegion(
              role.writable(),
              resolve.getContext(),
              new Verdict.Serve(request),
              readersResolve(role, resolve));
      case PessimisticRollbackRequest rollback when rollback.getKeysCount() == 0 ->
          decideForRegion(
              role.writable(),
              rollback.getContext(),
              new Verdict.Serve(request),
              new Verdict.Deny());
      default ->
          required == Permission.READ && covers(role.readable(), request)
              ? withoutEffects(request)
              : new Verdict.Deny();
    };
  }

  private Verdict readersResolve(Role role, ResolveLockRequest resolve) {
    var query = withoutEffects(resolve);
    return role.readable().isAll()
        ? query
        : decideForRegion(role.readable(), resolve.getContext(), query, IGNORE_RESOLVE);
  }

  private boolean covers(KeyspaceSet keyspaces, Message request) {
    if (keyspaces.isAll()) {
      return true;
    }
    var rpc = rpcs.forRequest(request.getDescriptorForType());
    return format == RawFormat.V2 && rpc != null && rpc.isWithin(new KeyScope(keyspaces), request);
  }

  /// A request without keys applies to its whole Region. The handler refuses it if the Region's
  /// version has changed, so the range that is checked here is the one that it acts on.
  private Verdict decideForRegion(
      KeyspaceSet keyspaces, Context context, Verdict ifCovered, Verdict otherwise) {
    if (format != RawFormat.V2 || keyspaces.isEmpty()) {
      return otherwise;
    }
    var region =
        ledRegions
            .apply(context.getRegionId())
            .filter(found -> found.epoch().version() == context.getRegionEpoch().getVersion());
    if (region.isEmpty()) {
      return new Verdict.Retry(
          Error.newBuilder()
              .setMessage("this store does not lead the requested version of the Region")
              .setRegionNotFound(RegionNotFound.newBuilder().setRegionId(context.getRegionId()))
              .build());
    }
    return new KeyScope(keyspaces).coversRegion(region.get().range()) ? ifCovered : otherwise;
  }

  private Verdict withoutEffects(Message request) {
    // Cairn's client reads past the locks of a decided transaction.
    if (request instanceof ResolveLockRequest resolve
        && resolve.getContext().getRequestSource().equals(RequestSources.VERIFIED)) {
      return IGNORE_RESOLVE;
    }
    var rpc = rpcs.forRequest(request.getDescriptorForType());
    var readOnly = rpc == null ? null : rpc.readOnlyForm(request);
    return readOnly == null ? new Verdict.Deny() : new Verdict.Serve(readOnly);
  }
}
