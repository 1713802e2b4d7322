<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>invalid.ordeal</groupId>
  <artifactId>ordeal</artifactId>
  <version>1.0.0</version>
  <description>Runs Java code as nodes of Ordeal, a deterministic simulator</description>
  <licenses>
    <license><name>MIT</name></license>
  </licenses>
  <properties>
    <maven.compiler.source>17</maven.compiler.source>
    <maven.compiler.target>17</maven.compiler.target>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
  </properties>
  <build>
    <!-- Maven writes nothing into this folder, so it can also install from a read-only copy. -->
    <directory>${user.dir}/target/ordeal-sdk</directory>
  </build>
</project>
