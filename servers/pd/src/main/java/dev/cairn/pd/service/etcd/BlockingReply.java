package dev.cairn.pd.service.etcd;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Lets a thread other than the etcd store's loop wait for a response.
public final class BlockingReply<T> implements EtcdCallback<T> {
  private static final long TIMEOUT_SECONDS = 5;

  private final CompletableFuture<T> result = new CompletableFuture<>();

  @Override
  public void onResponse(T message) {
    result.complete(message);
  }

  @Override
  public void sendError(EtcdError error) {
    result.completeExceptionally(new IOException(error.text()));
  }

  public T await() throws IOException {
    try {
      return result.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      throw new IOException(result.exceptionNow().getMessage(), e);
    } catch (TimeoutException e) {
      throw new IOException("etcd request timed out", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("etcd request was interrupted", e);
    }
  }
}
