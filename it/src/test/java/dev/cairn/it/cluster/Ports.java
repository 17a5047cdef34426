package dev.cairn.it.cluster;

import dev.cairn.net.port.FreePorts;

public final class Ports {
  private Ports() {}

  public static int free() {
    return FreePorts.next();
  }

  public static int freeRange(int count) {
    return FreePorts.nextRange(count);
  }

  public static boolean isFree(int port) {
    return FreePorts.isFree(port);
  }
}
