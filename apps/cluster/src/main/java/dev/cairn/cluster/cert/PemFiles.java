package dev.cairn.cluster.cert;

import dev.cairn.base.env.PrivateFiles;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.PrivateKey;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemWriter;

/// Writes the files of a [CertificateDirectory] durably, and for their owner only.
///
/// A pair is first written as `NAME.key.staged`, then `NAME.pem.staged`, and renamed in that order.
/// So once `NAME.pem.staged` exists, [#finishPair] can complete an interrupted replacement.
record PemFiles(Path directory) {
  private static final String STAGED = ".staged";

  static String encode(PrivateKey key) throws IOException {
    return encode("PRIVATE KEY", key.getEncoded());
  }

  static String encode(List<X509Certificate> certificates)
      throws IOException, CertificateEncodingException {
    var text = new StringBuilder();
    for (var certificate : certificates) {
      text.append(encode("CERTIFICATE", certificate.getEncoded()));
    }
    return text.toString();
  }

  private static String encode(String type, byte[] der) throws IOException {
    var text = new StringWriter();
    try (var out = new PemWriter(text)) {
      out.writeObject(new PemObject(type, der));
    }
    return text.toString();
  }

  /// Atomic.
  void write(String name, String text) throws IOException {
    var file = directory.resolve(name).toAbsolutePath();
    var parent = PrivateFiles.createDirectories(Objects.requireNonNull(file.getParent()));
    var temporary = Files.createTempFile(parent, null, null);
    Files.writeString(temporary, text, StandardOpenOption.SYNC);
    Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
    sync(parent);
  }

  void writePair(String name, String key, String certificates) throws IOException {
    whileLocked(() -> {
      renameStaged(name);
      write(name + ".key" + STAGED, key);
      write(name + ".pem" + STAGED, certificates);
      renameStaged(name);
    });
  }

  /// Writes nothing unless a replacement was interrupted.
  void finishPair(String name) throws IOException {
    if (isStaged(name + ".pem")) {
      whileLocked(() -> renameStaged(name));
    }
  }

  private boolean isStaged(String file) {
    return Files.exists(directory.resolve(file + STAGED));
  }

  private void renameStaged(String name) throws IOException {
    if (!isStaged(name + ".pem")) {
      return;
    }
    for (var file : List.of(name + ".key", name + ".pem")) {
      if (isStaged(file)) {
        Files.move(
            directory.resolve(file + STAGED),
            directory.resolve(file),
            StandardCopyOption.ATOMIC_MOVE);
      }
    }
    sync(directory);
  }

  private interface Change {
    void run() throws IOException;
  }

  /// Two commands at once could otherwise leave the key of one with the certificate of the other.
  private void whileLocked(Change change) throws IOException {
    PrivateFiles.createDirectories(directory);
    synchronized (PemFiles.class) {
      try (var file =
              FileChannel.open(
                  directory.resolve(".lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
          var _ = file.lock()) {
        change.run();
      }
    }
  }

  private static void sync(Path directory) throws IOException {
    // Windows cannot open a directory.
    if (directory.getFileSystem().supportedFileAttributeViews().contains("posix")) {
      try (var channel = FileChannel.open(directory)) {
        channel.force(true);
      }
    }
  }
}
