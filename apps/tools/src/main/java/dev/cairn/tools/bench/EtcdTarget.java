package dev.cairn.tools.bench;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.rpc.channel.ChannelPool;
import dev.cairn.rpc.channel.EventLoops;
import dev.cairn.rpc.channel.HostPort;
import dev.cairn.rpc.tls.Tls;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Runs raw operations on etcd's v3 API: `Put`, and a linearizable `Range` of one key. Connections
/// are spread evenly over the endpoints.
///
/// The few fields needed are encoded by hand, which is cheaper than generated messages, so any bias
/// favors etcd. Field numbers from etcd's `rpc.proto`: PutRequest.key 1, value 2; RangeRequest.key
/// 1; RangeResponse.count 4.
public final class EtcdTarget implements BenchmarkTarget {
  private static final String SERVICE = "etcdserverpb.KV/";
  private static final int RANGE_COUNT = 4;
  private static final MethodDescriptor<byte[], byte[]> PUT = method("Put");
  private static final MethodDescriptor<byte[], byte[]> RANGE = method("Range");

  private final EventLoops eventLoops;
  private final ChannelPool channels;
  private final List<String> endpoints;
  private final int connections;

  public EtcdTarget(List<String> endpoints, int connections, int eventLoopThreads, Tls tls) {
    this.eventLoops = EventLoops.open("tool", eventLoopThreads);
    this.channels =
        new ChannelPool(
            eventLoops, SystemEnv.create().loops(), ChannelPool.Config.DEFAULT.with(tls));
    this.endpoints =
        endpoints.stream().map(text -> HostPort.parse(text, "--endpoints").toString()).toList();
    this.connections = connections;
  }

  @Override
  public void open() {}

  @Override
  public void put(int caller, byte[] key, byte[] value, Callback done) {
    call(caller, PUT, message(key, value), done, _ -> true);
  }

  @Override
  public void get(int caller, byte[] key, Callback done) {
    call(caller, RANGE, message(key, null), done, EtcdTarget::hasKey);
  }

  private interface Check {
    boolean holds(byte[] response) throws IOException;
  }

  private void call(
      int caller,
      MethodDescriptor<byte[], byte[]> method,
      byte[] request,
      Callback done,
      Check check) {
    int lane = caller % connections;
    var channel = channels.channel(endpoints.get(lane % endpoints.size()), lane);
    UnaryCallListener.call(
        channel.newCall(method, CallOptions.DEFAULT),
        request,
        response -> {
          try {
            return check.holds(response) ? null : "key not found";
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        },
        done);
  }

  private static boolean hasKey(byte[] response) throws IOException {
    var in = CodedInputStream.newInstance(response);
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      if (tag >>> 3 == RANGE_COUNT) {
        return in.readInt64() > 0;
      }
      in.skipField(tag);
    }
    return false;
  }

  private static byte[] message(byte[] key, byte @Nullable [] value) {
    int size = CodedOutputStream.computeByteArraySize(1, key);
    if (value != null) {
      size += CodedOutputStream.computeByteArraySize(2, value);
    }
    var bytes = new byte[size];
    try {
      var out = CodedOutputStream.newInstance(bytes);
      out.writeByteArray(1, key);
      if (value != null) {
        out.writeByteArray(2, value);
      }
      return bytes;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static MethodDescriptor<byte[], byte[]> method(String name) {
    return MethodDescriptor.<byte[], byte[]>newBuilder()
        .setType(MethodDescriptor.MethodType.UNARY)
        .setFullMethodName(SERVICE + name)
        .setRequestMarshaller(new Bytes())
        .setResponseMarshaller(new Bytes())
        .build();
  }

  private static final class Bytes implements MethodDescriptor.Marshaller<byte[]> {
    @Override
    public InputStream stream(byte[] message) {
      return new ByteArrayInputStream(message);
    }

    @Override
    public byte[] parse(InputStream in) {
      try {
        return in.readAllBytes();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  @Override
  public void schedule(long millis, Runnable task) {
    var _ = eventLoops.group().schedule(task, millis, TimeUnit.MILLISECONDS);
  }

  @Override
  public void close() {
    channels.close();
    eventLoops.close();
  }
}
