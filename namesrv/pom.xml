<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>io.apogeemq</groupId>
        <artifactId>apogeemq-parent</artifactId>
        <version>0.9.0</version>
    </parent>

    <artifactId>apogeemq-namesrv</artifactId>
    <name>ApogeeMQ namesrv</name>
    <description>The stateless route registry</description>

    <properties>
        <!-- The tests of Raft are long, so they come first. -->
        <test.order>reversealphabetical</test.order>
    </properties>

    <dependencies>
        <dependency>
            <groupId>io.apogeemq</groupId>
            <artifactId>apogeemq-common</artifactId>
        </dependency>
        <dependency>
            <groupId>io.apogeemq</groupId>
            <artifactId>apogeemq-remoting</artifactId>
        </dependency>
        <dependency>
            <groupId>io.prometheus</groupId>
            <artifactId>prometheus-metrics-model</artifactId>
        </dependency>
        <dependency>
            <groupId>org.slf4j</groupId>
            <artifactId>slf4j-api</artifactId>
        </dependency>
        <!-- The controller's Raft. In the distribution these jars have a folder of their own, lib/controller. -->
        <dependency>
            <groupId>org.apache.ratis</groupId>
            <artifactId>ratis-server</artifactId>
        </dependency>
        <dependency>
            <groupId>io.apogeemq</groupId>
            <artifactId>apogeemq-common</artifactId>
            <type>test-jar</type>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>io.apogeemq</groupId>
            <artifactId>apogeemq-remoting</artifactId>
            <type>test-jar</type>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>org.junit.jupiter</groupId>
            <artifactId>junit-jupiter</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>org.awaitility</groupId>
            <artifactId>awaitility</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>net.jqwik</groupId>
            <artifactId>jqwik</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>ch.qos.logback</groupId>
            <artifactId>logback-classic</artifactId>
            <scope>runtime</scope>
        </dependency>
    </dependencies>
</project>
