package dev.cairn.cli.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.cli.Main;
import dev.cairn.cli.terminal.Console;
import dev.cairn.embedded.EmbeddedCluster;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;

/// Runs commands against one cluster, with byte streams for input and output.
record CommandRunner(EmbeddedCluster cluster) {
  /// Returns the output of a command that must succeed.
  byte[] bytes(String line, byte[] input) {
    var out = new ByteArrayOutputStream();
    run(0, line, input, out);
    return out.toByteArray();
  }

  String text(String line) {
    return new String(bytes(line, new byte[0]), UTF_8);
  }

  /// Returns standard error.
  String run(int code, String line, String input) {
    return run(code, line, input.getBytes(UTF_8), OutputStream.nullOutputStream());
  }

  /// Returns standard error.
  String run(int code, String line, byte[] input, OutputStream out) {
    var err = new StringWriter();
    var console =
        new Console(
            new PrintWriter(out, true, UTF_8),
            new PrintWriter(err, true),
            new ByteArrayInputStream(input),
            out);
    var arguments = (line + " --timeout 60 --pd " + cluster.pdAddresses()).split(" ", -1);
    assertThat(Main.run(console, arguments)).as("%s: %s", line, err).isEqualTo(code);
    return err.toString();
  }
}
