package dev.cairn.backup.storage;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;

/// Describes file system errors, some of which have only a path as their message.
final class FileErrors {
  private FileErrors() {}

  static String reason(IOException error) {
    return switch (error) {
      case AccessDeniedException e -> "permission denied for " + e.getFile();
      case NoSuchFileException e -> e.getFile() + " does not exist";
      case NotDirectoryException e -> e.getFile() + " is not a directory";
      case FileAlreadyExistsException e -> e.getFile() + " is not a directory";
      default -> error.getMessage() == null ? error.toString() : error.getMessage();
    };
  }
}
