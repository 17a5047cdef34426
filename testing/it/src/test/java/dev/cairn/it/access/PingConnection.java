package dev.cairn.it.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.cairn.it.cluster.RealCluster;
import dev.cairn.rpc.channel.HostPort;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.SocketTimeoutException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;

/// A TLS connection that never reconnects and ignores GOAWAY. It speaks HTTP/2 if the server does.
final class PingConnection implements AutoCloseable {
  private static final byte[] PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(UTF_8);
  private static final int SETTINGS = 4;
  private static final int PING = 6;
  private static final int ACK = 1;

  private final String address;
  private final SSLSocket socket;
  private boolean isStarted;

  PingConnection(SSLContext context, String address, String protocol) throws IOException {
    this.address = address;
    var target = HostPort.parse(address, "a test server");
    socket = (SSLSocket) context.getSocketFactory().createSocket(target.host(), target.port());
    socket.setSoTimeout((int) RealCluster.DEADLINE.toMillis());
    var parameters = socket.getSSLParameters();
    parameters.setProtocols(new String[] {protocol});
    parameters.setApplicationProtocols(new String[] {"h2"});
    socket.setSSLParameters(parameters);
  }

  boolean isServed() {
    try {
      if (!isStarted) {
        socket.startHandshake();
      }
      return "h2".equals(socket.getApplicationProtocol()) ? exchangeSettings() : getStatus();
    } catch (SocketTimeoutException e) {
      throw new UncheckedIOException(e);
    } catch (IOException _) {
      return false;
    } finally {
      isStarted = true;
    }
  }

  private boolean getStatus() throws IOException {
    socket.getOutputStream().write("GET /status HTTP/1.1\r\n\r\n".getBytes(UTF_8));
    return socket.getInputStream().read(new byte[4096]) > 0;
  }

  /// A server acknowledges an empty SETTINGS frame, and does not limit those as it limits pings.
  private boolean exchangeSettings() throws IOException {
    if (!isStarted) {
      socket.getOutputStream().write(PREFACE);
    }
    send(SETTINGS, 0, new byte[0]);
    var input = new DataInputStream(socket.getInputStream());
    while (true) {
      int lengthAndType = input.readInt();
      int type = lengthAndType & 0xff;
      int flags = input.readUnsignedByte();
      input.skipNBytes(Integer.BYTES);
      byte[] payload = input.readNBytes(lengthAndType >>> 8);
      if (type == SETTINGS && flags == ACK) {
        return true;
      } else if (type == PING) {
        send(PING, ACK, payload);
      }
    }
  }

  private void send(int type, int flags, byte[] payload) throws IOException {
    socket
        .getOutputStream()
        .write(new byte[] {0, 0, (byte) payload.length, (byte) type, (byte) flags, 0, 0, 0, 0});
    socket.getOutputStream().write(payload);
  }

  @Override
  public String toString() {
    return address + " " + socket.getEnabledProtocols()[0];
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
