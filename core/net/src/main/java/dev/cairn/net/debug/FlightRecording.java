package dev.cairn.net.debug;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.text.ParseException;
import java.util.Set;
import jdk.jfr.Configuration;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;

/// Records this process with JDK Flight Recorder, without the events that can hold credentials.
final class FlightRecording {
  /// The environment, properties, JVM arguments, other processes and the messages of exceptions.
  private static final Set<String> SENSITIVE_EVENTS =
      Set.of(
          "jdk.InitialEnvironmentVariable",
          "jdk.InitialSystemProperty",
          "jdk.InitialSecurityProperty",
          "jdk.SecurityPropertyModification",
          "jdk.JVMInformation",
          "jdk.StringFlag",
          "jdk.StringFlagChanged",
          "jdk.JavaAgent",
          "jdk.NativeAgent",
          "jdk.SystemProcess",
          "jdk.ProcessStart",
          "jdk.JavaErrorThrow",
          "jdk.JavaExceptionThrow");

  private FlightRecording() {}

  /// Records until `wait` returns.
  static ByteString record(Runnable wait) throws IOException, ParseException {
    // Only the owner can read a temporary file.
    var dump = Files.createTempFile("cairn-", ".jfr");
    var filtered = Files.createTempFile("cairn-", ".jfr");
    try (var recording = new Recording(Configuration.getConfiguration("profile"))) {
      // This keeps them out of the JVM's own files in the temporary directory.
      SENSITIVE_EVENTS.forEach(recording::disable);
      recording.start();
      wait.run();
      recording.stop();
      recording.dump(dump);
      // A dump also has the events that any other running recording has enabled.
      try (var events = new RecordingFile(dump)) {
        events.write(filtered, event -> !SENSITIVE_EVENTS.contains(event.getEventType().getName()));
      }
      return ByteString.copyFrom(Files.readAllBytes(filtered));
    } finally {
      Files.deleteIfExists(dump);
      Files.deleteIfExists(filtered);
    }
  }
}
