package dev.cairn.server.handler;

import com.google.protobuf.Descriptors;
import com.google.protobuf.Message;
import dev.cairn.net.access.Permission;
import dev.cairn.server.error.Refusals;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import kvproto.kvrpcpb.KeyError;
import kvproto.tikvpb.BatchCommandsRequest.Request;
import kvproto.tikvpb.BatchCommandsResponse.Response;
import org.jspecify.annotations.Nullable;

/// One row of the RPC table: a unary method of `tikvpb.Tikv` with all that serving, metrics, access
/// checks and quotas know about it. A row starts with [#named], followed by its access rule.
/// Immutable.
///
/// @param <D> what the handler is created from
/// @param <Q> the request
/// @param <R> the response
/// @param batch null if BatchCommands has no such command
/// @param refusalForm is applied to every response; see [Refusals]
/// @param keyErrors the errors of a response that `cairn_transaction_errors_total` counts
public record Rpc<D, Q extends Message, R extends Message>(
    Descriptors.MethodDescriptor method,
    Function<D, RequestHandler<Q, R>> newHandler,
    Access<Q> access,
    Kind kind,
    @Nullable BatchFields<Q, R> batch,
    UnaryOperator<R> refusalForm,
    Function<R, List<KeyError>> keyErrors,
    Cost<Q, R> cost) {

  /// How a request counts in the totals that PD receives, and whether it can change data.
  public enum Kind {
    /// Counts as a read.
    READ,
    /// Counts as a write.
    WRITE,
    /// Only reads, and is not counted.
    DIAGNOSTIC,
    /// May change data, and is not counted.
    OTHER;

    public boolean isReadOnly() {
      return this == READ || this == DIAGNOSTIC;
    }
  }

  /// Who may send a request.
  ///
  /// @param keys for READ and WRITE, whether all keys of a request lie in the caller's keyspaces
  /// @param readOnlyForm the request that is served to a caller who may only read; null denies it
  public record Access<Q>(
      Permission permission, BiPredicate<KeyScope, Q> keys, Function<Q, @Nullable Q> readOnlyForm) {
    Access(Permission permission, BiPredicate<KeyScope, Q> keys) {
      this(permission, keys, request -> request);
    }
  }

  /// The accessors of a command's fields in the BatchCommands messages.
  public record BatchFields<Q, R>(
      Function<Request, Q> getter, BiConsumer<Response.Builder, R> setter) {}

  /// A row with the handler of one store.
  public record Bound<Q extends Message, R extends Message>(
      Rpc<?, Q, R> rpc, RequestHandler<Q, R> handler) {}

  /// Becomes a row when it gets an access rule.
  public record Builder<D, Q extends Message, R extends Message>(
      Descriptors.MethodDescriptor method, Function<D, RequestHandler<Q, R>> newHandler) {
    /// A read, which needs read access to its keys.
    public Rpc<D, Q, R> reads(BiPredicate<KeyScope, Q> keys) {
      return build(new Access<>(Permission.READ, keys), Kind.READ);
    }

    /// A write, which needs write access to its keys.
    public Rpc<D, Q, R> writes(BiPredicate<KeyScope, Q> keys) {
      return build(new Access<>(Permission.WRITE, keys), Kind.WRITE);
    }

    /// A request that is not confined to a keyspace.
    public Rpc<D, Q, R> requires(Permission permission) {
      return build(new Access<>(permission, (_, _) -> false), Kind.OTHER);
    }

    private Rpc<D, Q, R> build(Access<Q> access, Kind kind) {
      return new Rpc<>(
          method,
          newHandler,
          access,
          kind,
          null,
          UnaryOperator.identity(),
          _ -> List.of(),
          Cost.ordinary());
    }
  }

  /// Starts the row of the method that has this name in `tikvpb.proto`.
  public static <D, Q extends Message, R extends Message> Builder<D, Q, R> named(
      String name, Function<D, RequestHandler<Q, R>> newHandler) {
    var method = Request.getDescriptor().getFile().findServiceByName("Tikv").findMethodByName(name);
    if (method == null || method.isClientStreaming() || method.isServerStreaming()) {
      throw new IllegalArgumentException("tikvpb.Tikv has no unary method " + name);
    }
    return new Builder<>(method, newHandler);
  }

  /// Also serves the request as a command of BatchCommands.
  public Rpc<D, Q, R> batched(Function<Request, Q> getter, BiConsumer<Response.Builder, R> setter) {
    var fields = new BatchFields<>(getter, setter);
    return new Rpc<>(method, newHandler, access, kind, fields, refusalForm, keyErrors, cost);
  }

  /// Replaces the kind that the access rule implies.
  public Rpc<D, Q, R> withKind(Kind other) {
    return new Rpc<>(method, newHandler, access, other, batch, refusalForm, keyErrors, cost);
  }

  /// For a response whose own error field some client ignores.
  public Rpc<D, Q, R> withRefusalForm(UnaryOperator<R> form) {
    return new Rpc<>(method, newHandler, access, kind, batch, form, keyErrors, cost);
  }

  /// For a response whose key errors make a transaction retry.
  public Rpc<D, Q, R> withKeyErrors(Function<R, List<KeyError>> errors) {
    return new Rpc<>(method, newHandler, access, kind, batch, refusalForm, errors, cost);
  }

  /// For a request that readers may send, but that can also change data.
  public Rpc<D, Q, R> withReadOnlyForm(Function<Q, @Nullable Q> form) {
    var other = new Access<>(access.permission(), access.keys(), form);
    return new Rpc<>(method, newHandler, other, kind, batch, refusalForm, keyErrors, cost);
  }

  /// For an RPC whose requests all have this weight. The default is LARGE.
  public Rpc<D, Q, R> withWeight(Cost.Weight weight) {
    return withWeight(_ -> weight);
  }

  /// For an RPC whose weight depends on the request.
  public Rpc<D, Q, R> withWeight(Function<Q, Cost.Weight> weight) {
    var other = new Cost<>(weight, cost.work());
    return new Rpc<>(method, newHandler, access, kind, batch, refusalForm, keyErrors, other);
  }

  /// For a request that uses more than the size of its response shows.
  public Rpc<D, Q, R> withWork(Function<R, Cost.Work> work) {
    var other = new Cost<>(cost.weight(), work);
    return new Rpc<>(method, newHandler, access, kind, batch, refusalForm, keyErrors, other);
  }

  /// Creates the handler.
  public Bound<Q, R> bind(D dependencies) {
    return new Bound<>(this, newHandler.apply(dependencies));
  }

  /// Whether all keys of `request`, which must be this method's, lie in `scope`.
  @SuppressWarnings("unchecked") // the caller found this row by the message's type
  public boolean isWithin(KeyScope scope, Message request) {
    return access.keys().test(scope, (Q) request);
  }

  /// What to serve in place of `request`, which must be this method's, to a caller who may only
  /// read. Null if the request must be denied.
  @SuppressWarnings("unchecked") // the caller found this row by the message's type
  public @Nullable Message readOnlyForm(Message request) {
    return access.readOnlyForm().apply((Q) request);
  }

  /// The weight of `request`, which must be this method's.
  @SuppressWarnings("unchecked") // the caller got the request for this row
  public Cost.Weight weightOf(Message request) {
    return cost.weight().apply((Q) request);
  }

  /// The keyspace of the first key of `request`, on an API V2 store.
  public OptionalInt firstKeyspace(Message request) {
    var seen = IntStream.builder();
    // The check ends at the first key that is out of scope.
    var _ =
        isWithin(
            new KeyScope(id -> {
              seen.add(id);
              return false;
            }),
            request);
    return seen.build().findFirst();
  }

  /// The response that refuses a request for good. `prototype` must be this method's response.
  @SuppressWarnings("unchecked") // the caller found this row by the message's type
  public R refusal(Message prototype, String text) {
    return refusalForm.apply((R) Refusals.of(prototype, text));
  }
}
