package dev.cairn.server.grpc;

import com.google.protobuf.Message;
import dev.cairn.net.channel.ChannelPool;
import dev.cairn.server.admission.Admission;
import io.grpc.BindableService;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.Status;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/// Forwards calls to another store for clients that cannot reach it. They name it in the header
/// `tikv-forwarded-host`, by the address that PD gave them.
///
/// Each side of a stream is read no faster than the other accepts. Unary requests and responses
/// count against the request quota. The caller's deadline and cancellation apply to both sides.
/// Thread-safe.
public final class Relay implements ServerInterceptor {
  private static final Metadata.Key<String> TO =
      Metadata.Key.of("tikv-forwarded-host", Metadata.ASCII_STRING_MARSHALLER);

  private static final Status TOO_MUCH =
      Status.RESOURCE_EXHAUSTED.withDescription(
          "requests in flight have reached their memory limit; retry later");

  private final ChannelPool channels;
  private final Predicate<String> isStore;
  private final Admission admission;

  /// Forwards only to addresses that `isStore` accepts.
  public Relay(ChannelPool channels, Predicate<String> isStore, Admission admission) {
    this.channels = channels;
    this.isStore = isStore;
    this.admission = admission;
  }

  /// Wraps `service`, which then receives only the calls that are not forwarded.
  public BindableService before(BindableService service) {
    return () -> ServerInterceptors.intercept(service, this);
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    var address = headers.get(TO);
    if (address == null) {
      return next.startCall(call, headers);
    }
    if (!isStore.test(address)) {
      var why = "no store is known at " + address + "; if it has just joined, retry shortly";
      call.close(Status.UNAVAILABLE.withDescription(why), new Metadata());
      return new ServerCall.Listener<>() {};
    }
    var onward = channels.channel(address).newCall(call.getMethodDescriptor(), CallOptions.DEFAULT);
    var answers = new Answers<>(call, onward, new Held(admission));
    answers.there.begin();
    return new Questions<>(onward, answers);
  }

  /// Flow control for one direction: requests the next message once the last was forwarded and the
  /// receiver is ready. Thread-safe.
  private abstract static class Way {
    /// Starts as true, so that nothing is requested before [#begin].
    private boolean isAskedFor = true;

    abstract boolean hasRoom();

    abstract void ask();

    /// Requests the first message unconditionally, because unary calls never signal readiness.
    final synchronized void begin() {
      ask();
    }

    final synchronized void passed() {
      isAskedFor = false;
      resume();
    }

    final synchronized void resume() {
      if (!isAskedFor && hasRoom()) {
        isAskedFor = true;
        ask();
      }
    }
  }

  /// The memory of a unary request and its response, held until the call ends. Streams are bounded
  /// by their flow control window instead. Thread-safe.
  private static final class Held {
    private final Admission admission;
    private final AtomicLong bytes = new AtomicLong();
    private volatile boolean isOver;

    Held(Admission admission) {
      this.admission = admission;
    }

    /// Reserves memory for a message and returns whether it fits.
    boolean tryHold(MethodDescriptor<?, ?> method, Object message) {
      if (method.getType() != MethodType.UNARY || !(message instanceof Message known)) {
        return true;
      }
      int size = known.getSerializedSize();
      if (!admission.tryTake(size)) {
        return false;
      }
      bytes.addAndGet(size);
      if (isOver) {
        end();
      }
      return true;
    }

    void end() {
      isOver = true;
      long all = bytes.getAndSet(0);
      if (all > 0) {
        admission.give(all);
      }
    }
  }

  /// Forwards the client's requests. The call to the other store starts with the first of them.
  private static final class Questions<Q, R> extends ServerCall.Listener<Q> {
    private final ClientCall<Q, R> onward;
    private final Answers<Q, R> answers;
    private boolean isCalled;
    private boolean isRefused;

    Questions(ClientCall<Q, R> onward, Answers<Q, R> answers) {
      this.onward = onward;
      this.answers = answers;
    }

    private void call() {
      if (!isCalled) {
        isCalled = true;
        // Without the forwarding header, so that the other store serves the call itself.
        onward.start(answers, new Metadata());
        answers.back.begin();
      }
    }

    @Override
    public void onMessage(Q message) {
      call();
      isRefused = !answers.hasRoomFor(message);
      if (!isRefused) {
        onward.sendMessage(message);
        answers.there.passed();
      }
    }

    @Override
    public void onHalfClose() {
      call();
      if (!isRefused) {
        onward.halfClose();
      }
    }

    @Override
    public void onCancel() {
      answers.held.end();
      if (isCalled) {
        onward.cancel("cancelled by the client", null);
      }
    }

    @Override
    public void onComplete() {
      answers.held.end();
    }

    @Override
    public void onReady() {
      answers.back.resume();
    }
  }

  /// Forwards the other store's responses.
  private static final class Answers<Q, R> extends ClientCall.Listener<R> {
    private final ServerCall<Q, R> call;
    private final ClientCall<Q, R> onward;
    private final Held held;
    private final Way there;
    private final Way back;
    private volatile boolean isTooMuch;

    Answers(ServerCall<Q, R> call, ClientCall<Q, R> onward, Held held) {
      this.call = call;
      this.onward = onward;
      this.held = held;
      this.there =
          new Way() {
            @Override
            boolean hasRoom() {
              return onward.isReady();
            }

            @Override
            void ask() {
              call.request(1);
            }
          };
      this.back =
          new Way() {
            @Override
            boolean hasRoom() {
              return call.isReady();
            }

            @Override
            void ask() {
              onward.request(1);
            }
          };
    }

    /// Reserves memory for a message. If there is none, ends the call through [#onClose].
    boolean hasRoomFor(Object message) {
      boolean hasRoom = held.tryHold(call.getMethodDescriptor(), message);
      if (!hasRoom) {
        isTooMuch = true;
        onward.cancel(TOO_MUCH.getDescription(), null);
      }
      return hasRoom;
    }

    @Override
    public void onHeaders(Metadata headers) {
      call.sendHeaders(headers);
    }

    @Override
    public void onMessage(R message) {
      if (hasRoomFor(message)) {
        call.sendMessage(message);
        back.passed();
      }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      call.close(isTooMuch ? TOO_MUCH : status, trailers);
    }

    @Override
    public void onReady() {
      there.resume();
    }
  }
}
