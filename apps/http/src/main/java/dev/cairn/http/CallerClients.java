package dev.cairn.http;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.client.CairnClient;
import dev.cairn.client.error.RejectedException;
import dev.cairn.http.wire.ApiError;
import dev.cairn.http.wire.CallerShares;
import dev.cairn.net.access.AccessControl;
import dev.cairn.rpc.placement.PdClient;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/// One client for each caller and keyspace in use. At the limit, the one that has been idle for
/// longest is closed. Thread-safe.
final class CallerClients implements AutoCloseable {
  private static final int CACHED_MAX = 256;
  private static final int IN_USE_MAX = 384;

  private final HttpApiConfig config;
  private final PdClient pd;
  private final Map<Identity, Shared> clients = new LinkedHashMap<>(16, 0.75f, true);

  private final CallerShares inUse = new CallerShares("keyspaces in use", IN_USE_MAX);
  private final Set<String> disabledKeyspaces = ConcurrentHashMap.newKeySet();

  private record Identity(String caller, String keyspace) {}

  /// A client that stays open until each of its users has closed this.
  final class Shared implements AutoCloseable {
    private final CompletableFuture<CairnClient> client = new CompletableFuture<>();
    private final AtomicBoolean isConnecting = new AtomicBoolean();
    private final Identity identity;

    /// Guarded by `clients`.
    private int users;

    private Shared(Identity identity) {
      this.identity = identity;
    }

    /// The first user connects. The others share its result, also a failure.
    CairnClient get() {
      if (disabledKeyspaces.contains(identity.keyspace)) {
        throw ApiError.REJECTED.because("the keyspace '" + identity.keyspace + "' is not enabled");
      }
      if (isConnecting.compareAndSet(false, true)) {
        try {
          client.complete(connect(identity.caller, identity.keyspace));
        } catch (RuntimeException e) {
          synchronized (clients) {
            clients.remove(identity);
          }
          client.completeExceptionally(e);
        }
      }
      try {
        return client.join();
      } catch (CompletionException e) {
        throw e.getCause() instanceof RuntimeException cause ? cause : e;
      }
    }

    private void disconnect() {
      var _ = client.thenAccept(CairnClient::close);
    }

    @Override
    public void close() {
      synchronized (clients) {
        if (--users == 0) {
          inUse.release(identity.caller, 1);
        }
      }
    }
  }

  CallerClients(HttpApiConfig config, PdClient pd) {
    this.pd = pd;
    this.config = config;
  }

  Shared acquire(String caller, String keyspace) {
    var identity = new Identity(caller, keyspace);
    Shared evicted = null;
    Shared shared;
    synchronized (clients) {
      var known = clients.get(identity);
      if (known == null || known.users == 0) {
        inUse.acquire(caller, 1);
      }
      if (known == null && clients.size() >= CACHED_MAX) {
        evicted =
            clients.values().stream().filter(each -> each.users == 0).findFirst().orElse(null);
        if (evicted != null) {
          clients.remove(evicted.identity);
        }
      }
      shared = clients.computeIfAbsent(identity, Shared::new);
      shared.users++;
    }
    if (evicted != null) {
      evicted.disconnect();
    }
    return shared;
  }

  /// A client checks its keyspace only when it connects. Does not block.
  void refreshKeyspaces() {
    var names = new HashSet<String>();
    synchronized (clients) {
      clients.keySet().forEach(identity -> names.add(identity.keyspace));
    }
    names.remove("");
    for (var name : names) {
      var _ =
          pd.isKeyspaceEnabled(name)
              .thenApply(isEnabled ->
                  isEnabled ? disabledKeyspaces.remove(name) : disabledKeyspaces.add(name));
    }
  }

  private CairnClient connect(String caller, String keyspace) {
    // PD's members may have been replaced since the start.
    var members = pd.memberAddresses();
    var builder =
        config.clients().apply(members.isEmpty() ? config.pd() : members).name("cairn-http");
    if (config.authenticates()) {
      builder.onBehalfOf(caller);
    }
    return (keyspace.isEmpty() ? builder : builder.keyspace(keyspace)).connect();
  }

  /// Throws unless a store applies the rights of the name that this server gives it.
  void checkThatStoresApplyCallersRights() {
    var unlisted = AccessControl.PROXY_CHECK_NAME;
    var answer = "a name without a role could read";
    try (var client = connect(unlisted, "")) {
      var _ = client.raw().get(unlisted);
    } catch (RejectedException e) {
      answer = String.valueOf(e.getMessage());
    }
    if (!answer.contains(AccessControl.DENIED + "'" + unlisted + "'")) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID,
          "the HTTP server's certificate needs the role \"proxy\" in the roles file of all servers:"
              + " "
              + answer);
    }
  }

  @Override
  public void close() {
    List<Shared> all;
    synchronized (clients) {
      all = List.copyOf(clients.values());
      clients.clear();
    }
    all.forEach(Shared::disconnect);
  }
}
