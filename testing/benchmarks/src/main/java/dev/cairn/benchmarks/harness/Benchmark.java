package dev.cairn.benchmarks.harness;

import dev.cairn.base.error.CairnException;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/// A subcommand that runs one benchmark and prints its results.
@Command(sortOptions = false, showDefaultValues = true)
public abstract class Benchmark implements Callable<Integer> {
  protected abstract void run() throws IOException, InterruptedException;

  @Override
  public final Integer call() throws InterruptedException {
    try {
      run();
      return CommandLine.ExitCode.OK;
    } catch (IOException | CairnException failure) {
      System.err.println(
          failure instanceof FileSystemException ? failure.toString() : failure.getMessage());
      return CommandLine.ExitCode.SOFTWARE;
    }
  }

  protected static void sleepSeconds(int seconds) throws InterruptedException {
    Thread.sleep(Duration.ofSeconds(seconds));
  }

  protected static double secondsSince(long startNanos) {
    return (System.nanoTime() - startNanos) / 1e9;
  }

  /// Returns the first match in a program's output, and throws if there is none.
  protected static MatchResult find(String regex, String output) throws IOException {
    return Pattern.compile(regex)
        .matcher(output)
        .results()
        .findFirst()
        .orElseThrow(() -> new IOException("expected /" + regex + "/ in this output:\n" + output));
  }

  /// Converts an option that must be at least 1.
  public static final class Positive implements CommandLine.ITypeConverter<Integer> {
    @Override
    public Integer convert(String text) {
      if (!text.matches("[1-9]\\d{0,8}")) {
        throw new CommandLine.TypeConversionException(
            text + " is not a number from 1 to 999999999");
      }
      return Integer.valueOf(text);
    }
  }

  /// Converts an option that names a program to its absolute path.
  public static final class Executable implements CommandLine.ITypeConverter<String> {
    @Override
    public String convert(String text) {
      var path = Path.of(text).toAbsolutePath();
      if (!Files.isRegularFile(path) || !Files.isExecutable(path)) {
        throw new CommandLine.TypeConversionException(text + " is not an executable file");
      }
      return path.toString();
    }
  }
}
