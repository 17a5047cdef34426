/// External storage for backups: a directory or an S3 bucket, with optional encryption.
@NullMarked
package dev.cairn.backup.storage;

import org.jspecify.annotations.NullMarked;
